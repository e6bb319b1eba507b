"""The priorities with which mail is sent."""

CODE, OTHER_SECRET, URGENT, JOINING, OTHER_FORM, TIMELY, BULK = range(7)
"""The sending priorities, highest first. CODE is for sign-in codes, which no statistics include."""

VISITOR_PRIORITIES = (JOINING, OTHER_FORM)
"""The priorities of visitors' mail, which is the mail that anybody can cause.

That is the public forms' mail, and the automatic mail to prospects and unconfirmed members. JOINING
is for the code and the welcome of somebody who joins, and OTHER_FORM is for all the rest.
"""
