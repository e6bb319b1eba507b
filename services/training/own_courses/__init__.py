"""The courses on a member's own pages: enrol, withdraw and grade."""
