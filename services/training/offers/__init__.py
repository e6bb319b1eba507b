"""Training offers. Offering a course to a member fulfils a training obligation."""
