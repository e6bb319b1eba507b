"""Members and guests who find activities and sign up for them."""

from typing import Any
from uuid import UUID, uuid4

from cryptography.fernet import Fernet
from sqlalchemy.orm import Session

from infra.domain.organisation import units
from infra.security.caller import NO_UNIT, Caller, Person
from infra.security.encryption import Cipher
from infra.validation.query_strings import Paging
from services.campaign.activities import own_activities, own_signups
from services.campaign.activities.guest_links import create_guest_paths
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.own_activities import OwnActivity
from services.campaign.activities.own_signups import OwnSignupRequest
from services.campaign.known_members import CurrentMember, signed_in_member

CIPHER = Cipher([Fernet.generate_key().decode()])
GUEST = uuid4()


def guest_token(session: Session, activity: Activity, guest: UUID = GUEST) -> str:
    return create_guest_paths(session, CIPHER, activity)[str(guest)].partition("#s=")[2]


CLOSED: dict[str, Any] = {"open": False, "closed_reason": "Bara medlemmar"}


def member(session: Session, member_id: UUID) -> CurrentMember:
    person = Person(member_id, uuid4())
    return signed_in_member(
        session, Caller(str(member_id), frozenset({"me"}), NO_UNIT, 0, person=person)
    )


def activities(session: Session, member_id: UUID) -> list[OwnActivity]:
    tree = units.load_tree(session)
    return list(
        own_activities.list_activities(session, tree, member(session, member_id), Paging()).items
    )


def sign_up(session: Session, member_id: UUID, activity: Activity) -> Signup:
    request = OwnSignupRequest(activity_id=activity.id)
    return own_signups.sign_up(
        session, units.load_tree(session), member(session, member_id), request
    )
