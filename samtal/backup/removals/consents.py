"""Repeats the withdrawals of consent: to be contacted, asked or named, and to store one's union."""

from datetime import date
from typing import TypedDict

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.security.encryption import Cipher
from samtal.backup.removals.kind import Kind, Restored, cleared_column, deleted_rows
from samtal.backup.removals.merges import read_duplicates
from services.campaign.activities.leader_offers import LeaderOffer
from services.campaign.activities.models import Activity
from services.campaign.hosting.offers import HostOffer
from services.membership.joining.prospects.models import (
    OPEN_STATUSES,
    WITHDRAWN,
    InterestSubmission,
    Prospect,
)
from services.membership.joining.prospects.submissions import withdraw_submission
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import PersonalData
from services.membership.register.unions.union_contacts import UnionConsent
from services.membership.register.updates import update_member
from services.membership.roles.willingness import TaskConsent
from services.membership.welcome.contacts import (
    ContactChoice,
    Visibility,
    get_visibility,
    set_visibility,
)

NAME = "consents withdrawn"


class Forms(TypedDict):
    """The prospects who can have lost an interest form only by a withdrawal, and the forms left."""

    prospect_ids: list[str]
    digests: list[str]


def _read_forms(session: Session, _: Cipher) -> Forms:
    condition = Prospect.personal.is_not(None) | (Prospect.status == WITHDRAWN)
    return Forms(
        prospect_ids=[str(key) for key in session.scalars(select(Prospect.id).where(condition))],
        digests=[digest.hex() for digest in session.scalars(select(InterestSubmission.digest))],
    )


def _repeat_forms(restored: Restored, forms: Forms) -> None:
    prospect_ids = set(forms["prospect_ids"])
    remaining = set(forms["digests"])
    query = select(InterestSubmission.prospect_id, InterestSubmission.digest)
    for prospect_id, digest in restored.session.execute(query).all():
        if str(prospect_id) in prospect_ids and digest.hex() not in remaining:
            with restored.repeat_one():
                withdraw_submission(restored.session, restored.vault, digest)


def _read_refusals(session: Session, _: Cipher) -> dict[str, str]:
    query = select(Prospect.id, Prospect.declined_on).filter_by(status="declined")
    return {str(prospect.id): str(prospect.declined_on) for prospect in session.execute(query)}


def _repeat_refusals(restored: Restored, days: dict[str, str]) -> None:
    """Take the prospects who have said no off the call lists again."""
    query = select(Prospect).where(Prospect.status.in_(OPEN_STATUSES))
    for prospect in restored.session.scalars(query).all():
        if day := days.get(str(prospect.id)):
            last_day = prospect.last_asked_on or prospect.registered_on
            with restored.repeat_one():
                prospect.decline(max(date.fromisoformat(day), last_day))


def _read_without_union(session: Session, cipher: Cipher) -> list[str]:
    query = select(Member.id, Member.personal).where(Member.status.in_(("member", "left")))
    duplicates = read_duplicates(session)
    return [
        str(record_id)
        for member in session.execute(query)
        if not cipher.decrypt_as(PersonalData, member.personal).get("union")
        for record_id in (member.id, *duplicates.get(member.id, ()))
    ]


def _repeat_unions(restored: Restored, ids_without_union: list[str]) -> None:
    session = restored.session
    without_union = set(ids_without_union)
    for member_id, personal in session.execute(select(Member.id, Member.personal)).all():
        if str(member_id) in without_union and restored.vault.decrypt(personal).get("union"):
            with restored.repeat_one():
                member = session.get_one(Member, member_id)
                update_member(session, member, MemberPatch(union=None), restored.vault)


def _read_visibility(session: Session, _: Cipher) -> dict[str, dict[str, bool]]:
    member_ids = session.scalars(select(ContactChoice.member_id)).all()
    return {str(key): vars(get_visibility(session, key)) for key in member_ids}


def _repeat_visibility(restored: Restored, choices: dict[str, dict[str, bool]]) -> None:
    """Hide again what a member has hidden from their contacts. Nothing more is shown."""
    session = restored.session
    default = vars(Visibility(shows_name=True, shows_phone=False, shows_email=False))
    with_choice = set(session.scalars(select(ContactChoice.member_id)))
    for member_id in session.scalars(select(Member.id).where(Member.status != "erased")).all():
        if member_id not in with_choice and str(member_id) not in choices:
            continue
        stored = vars(get_visibility(session, member_id))
        later = choices.get(str(member_id), default)
        shown = {name: is_shown and later[name] for name, is_shown in stored.items()}
        if shown != stored:
            with restored.repeat_one():
                set_visibility(session, session.get_one(Member, member_id), Visibility(**shown))


INTEREST_FORMS = Kind(
    "interest_forms", NAME, "membership", _read_forms, _repeat_forms, goes_by_absence=True
)

KINDS = (
    Kind("refusals", NAME, "membership", _read_refusals, _repeat_refusals),
    Kind("unions", NAME, "membership", _read_without_union, _repeat_unions, goes_by_absence=True),
    Kind(
        "visibility", NAME, "membership", _read_visibility, _repeat_visibility, goes_by_absence=True
    ),
    deleted_rows(NAME, "membership", UnionConsent.member_id),
    cleared_column(NAME, "membership", TaskConsent.member_id, TaskConsent.tasks),
    cleared_column(NAME, "membership", TaskConsent.member_id, TaskConsent.offices),
    cleared_column(NAME, "campaign", Activity.id, Activity.leader_is_public),
    deleted_rows(NAME, "campaign", LeaderOffer.member_id),
    deleted_rows(NAME, "campaign", HostOffer.id),
)
