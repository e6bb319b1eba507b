"""Welcoming new members: call lists, phone calls, mentors, and the progress of their onboarding."""
