"""Enrolments in course sessions, waiting lists and participants' ratings."""
