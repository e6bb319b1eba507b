"""The steps that several browser tests take, by subject."""
