"""The rule for when a prospect is the same person as a member, an applicant or another prospect.

They must have the same e-mail address or telephone number, and the same first name:

    Karin Berg, 070-123 45 67    Karin, 070-123 45 67         the same person
    Karin Berg, 070-123 45 67    Erik Berg, 070-123 45 67     two people
    Karin Berg, 070-123 45 67    no name, 070-123 45 67       the same person

The surname is not compared, because people leave it out or change it.
"""

from sqlalchemy import ColumnElement, exists, or_, true
from sqlalchemy.orm import InstrumentedAttribute

from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.member import Member


def same_first_name_condition(
    first_name_index: InstrumentedAttribute[bytes | None] | bytes | None,
) -> ColumnElement[bool]:
    """SQL condition: the prospect has this first name, or one of the two names is unknown."""
    if first_name_index is None:
        return true()
    # The comparison is NULL if a name is unknown.
    return (Prospect.first_name_index == first_name_index).is_not(False)


def same_as_member_condition(*conditions: ColumnElement[bool]) -> ColumnElement[bool]:
    """SQL condition: the prospect is the same person as a member who meets the `conditions`."""
    name_condition = same_first_name_condition(Member.first_name_index)
    # Use two subqueries, so that each can use its own index.
    return or_(
        exists().where(Member.email_index == Prospect.email_index, name_condition, *conditions),
        exists().where(Member.phone_index == Prospect.phone_index, name_condition, *conditions),
    )
