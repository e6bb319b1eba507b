"""People who join by themselves: the public form, its mailed code, and a registrar's approval."""
