"""The priorities with which mail is sent."""

CODE, OTHER_SECRET, URGENT, JOINING, OTHER_FORM, TIMELY, BULK = range(7)
"""The sending priorities, highest first. CODE is for sign-in codes, which no statistics include."""

VISITOR_PRIORITIES = (JOINING, OTHER_FORM)
"""The priorities of mail that anybody can cause, by typing an e-mail address into a public form."""
