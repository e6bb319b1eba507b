"""The routes of sign-ups. Their rules are in `activities`, which frees and fills the seats."""
