"""Updates sign-in data when the member register changes, and exports a person's sign-in data."""
