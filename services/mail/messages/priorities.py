"""The priorities with which mail is sent."""

CODE, OTHER_SECRET, URGENT, URGENT_VISITOR, OTHER_VISITOR, TIMELY, BULK = range(7)
"""The sending priorities, highest first. CODE is for sign-in codes, which no statistics include."""

VISITOR_PRIORITIES = (URGENT_VISITOR, OTHER_VISITOR)
"""The priorities of visitors' mail, which is the mail that anybody can cause.

That is the public forms' mail, and the automatic mail to prospects and unconfirmed members.
URGENT_VISITOR is for the code and the welcome of somebody who joins, and for the news that an
activity or course session is changed or cancelled. OTHER_VISITOR is for all the rest.
"""
