"""The digital introduction that comes with Samtal: a course that members read on their own page."""
