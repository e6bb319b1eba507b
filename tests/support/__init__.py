"""What the tests of several services share: processes, databases, browsers and sample data."""
