PERSONAL_SCOPE = "membership:personal"
CONTACTS_SCOPE = "membership:contacts"
"""Grants access to names, phone numbers and e-mail addresses only."""
NAMES_SCOPE = "membership:names"
"""Grants access to names only."""
EXPORT_SCOPE = "membership:export"
CARING_SCOPES = frozenset({CONTACTS_SCOPE, "membership:welcome"})
"""Either shows why a member left, and what they said in a call. Every post can look up a name."""
