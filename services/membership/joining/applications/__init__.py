"""The public form for joining. `register/admissions.py` makes members of the applicants."""
