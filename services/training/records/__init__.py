"""Training records: the offers that members received and the courses that they completed."""
