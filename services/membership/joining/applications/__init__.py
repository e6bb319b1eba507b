"""The public form for joining the party. Applicants are admitted in `register/admissions.py`."""
