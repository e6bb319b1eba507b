"""The vault and what guards it: encryption, the name index, scopes and the access log."""
