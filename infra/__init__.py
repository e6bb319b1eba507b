"""What all services build on. `organisation` has the party's rules that they share."""
