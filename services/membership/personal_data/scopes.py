PERSONAL_SCOPE = "membership:personal"
CONTACTS_SCOPE = "membership:contacts"
"""Grants access to names, phone numbers and e-mail addresses only."""
