"""Commands that validate the party's configuration, print its goals and mark training as owed."""
