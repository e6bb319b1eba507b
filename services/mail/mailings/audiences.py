"""Validates and counts the audience of a mailing or an invitation."""

from dataclasses import replace
from uuid import UUID

from sqlalchemy import select

from infra.contracts.recipients import COUNT_AUDIENCE, LIST_AUDIENCE, MAX_IDS, AudienceRequest
from infra.core.chunks import in_chunks
from infra.core.errors import invalid
from infra.database import Database
from infra.validation.schema import load, not_none
from services.mail.lookups import Lookups
from services.mail.mailings.schemas import Addressees
from services.mail.messages.models import Message
from services.mail.preferences.preferences import Choice

CHOICE_OF = {"mailing": "mailings", "invitation": "invitations", "summons": None}


def audience_of(addressees: Addressees) -> AudienceRequest:
    return AudienceRequest(
        units=[addressees.unit],
        member_list=addressees.member_list,
        role=addressees.role,
        interest=addressees.interest,
        competence=addressees.competence,
        member_ids=addressees.member_ids,
        # An officer can write to an unconfirmed member by name, but lists leave them out.
        only_confirmed=not addressees.member_ids,
    )


def audience_of_invitation(message: Message, addressees: Addressees) -> AudienceRequest:
    """Return the whole audience. Sending and erasures narrow the one that is stored."""
    stored = not_none(message.audience) | {"after": None, "member_ids": None}
    return replace(load(AudienceRequest, stored), member_ids=addressees.member_ids)


def check_audience(lookups: Lookups, audience: AudienceRequest) -> None:
    """Raise Invalid if a mailing's filters are unknown, or it names members it cannot go to."""
    if not (audience.member_ids or audience.interest or audience.competence):
        return
    counts = lookups.ask(COUNT_AUDIENCE, audience)
    missing = len(audience.member_ids or ()) - sum(vars(counts).values())
    if missing > 0:
        # One error for all causes, so that it reveals nothing about other units' members.
        raise invalid(
            "member_ids",
            f"{missing} of them are not on the unit's list, or are unconfirmed. Leave them out.",
        )


def count_audience(
    database: Database, lookups: Lookups, audience: AudienceRequest, sent_as: str
) -> dict[str, int]:
    """Count the members who would get a mailing, and those who would not, by reason."""
    counts = lookups.ask(COUNT_AUDIENCE, audience)
    opted_out = _list_opted_out(database, audience, sent_as)
    unsubscribed = sum(
        lookups.ask(COUNT_AUDIENCE, replace(audience, member_ids=ids)).reachable
        for ids in in_chunks(opted_out, MAX_IDS)
    )
    return {
        "recipients": counts.reachable - unsubscribed,
        "no_address": counts.no_address,
        "bounced_before": counts.bounced_before,
        "unsubscribed": unsubscribed,
    }


def list_skipped(
    database: Database, lookups: Lookups, audience: AudienceRequest, sent_as: str
) -> list[UUID]:
    """Return those of the audience's `member_ids` who would not get a mailing."""
    if not audience.member_ids:
        return []
    reached = set(lookups.ask(LIST_AUDIENCE, audience).reachable)
    reached -= set(_list_opted_out(database, audience, sent_as))
    return [member_id for member_id in audience.member_ids if member_id not in reached]


def _list_opted_out(database: Database, audience: AudienceRequest, sent_as: str) -> list[UUID]:
    query = select(Choice.person_id).where(Choice.name == CHOICE_OF[sent_as], ~Choice.wanted)
    if audience.member_ids:
        query = query.where(Choice.person_id.in_(audience.member_ids))
    with database.read_only() as session:
        return list(session.scalars(query))
