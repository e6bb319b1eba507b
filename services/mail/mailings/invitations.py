"""Builds an invitation, after checking the activity, course or consultation that it is for."""

from dataclasses import replace
from datetime import datetime
from typing import NamedTuple

from infra.core.errors import Conflict, NotFound, invalid
from infra.database.idempotent_create import digest
from infra.domain.organisation.roles import boards_of_caller
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.validation.fields import MAX_LINE_LENGTH
from infra.validation.schema import not_none
from services.mail.lookups import Lookups
from services.mail.mailings.audiences import audience_of, check_audience
from services.mail.mailings.extras import extra_columns
from services.mail.mailings.schemas import InvitationRequest
from services.mail.messages.models import Message, morning_of, new_message
from services.mail.texts.kinds import KINDS


class Terms(NamedTuple):
    """What the activity, course or consultation decides about an invitation to it."""

    title: str
    units: list[str]
    """The units whose members are invited."""
    deadline: datetime | None
    """When the occasion starts or the consultation closes. The invitation must be sent before."""
    only_confirmed: bool
    """Whether unconfirmed members are left out."""
    opens_at: datetime | None = None
    """Only for a consultation, which asks the members who were confirmed when it opened.

    They are invited even if they have moved to another unit since.
    """
    is_formal: bool = False
    """Whether it is a decision meeting. Members cannot opt out of a summons to one."""


def new_invitation(
    lookups: Lookups, tree: Tree, caller: Caller, request: InvitationRequest
) -> Message:
    """Validate and build a mail that invites members to an activity, course or consultation."""
    tree.check_active_on(request.unit, clock.today())
    kind = KINDS[request.kind]
    target = not_none(kind.invites_to)
    try:
        if kind.asks_question:
            terms = _consultation_terms(lookups, tree, caller, request)
        else:
            terms = _occasion_terms(lookups, tree, caller, request)
    except NotFound:
        raise invalid(
            "about_id", f"It is unknown. Use an id from GET {target.list_path}."
        ) from None
    audience = replace(
        audience_of(request),
        units=terms.units,
        only_confirmed=terms.only_confirmed,
        confirmed_by=terms.opens_at,
        in_units_since=clock.day_of(terms.opens_at) if terms.opens_at else None,
    )
    check_audience(lookups, audience)
    return new_message(
        audience,
        id=request.id,
        kind=request.kind,
        source=target.source,
        about_id=request.about_id,
        unit=request.unit,
        subject=" ".join(terms.title.split())[:MAX_LINE_LENGTH],
        text=request.text,
        is_summons=terms.is_formal and request.member_list != "prospects",
        digest=digest(request),
        **extra_columns(request, terms.deadline),
    )


def _occasion_terms(
    lookups: Lookups, tree: Tree, caller: Caller, request: InvitationRequest
) -> Terms:
    """Fetch the activity or course session, and refuse an invitation that it does not allow."""
    target = not_none(KINDS[request.kind].invites_to)
    occasion = lookups.occasion(target.source, request.about_id)
    if occasion.board_only and occasion.unit not in boards_of_caller(caller):
        raise NotFound("Only the board sees a board meeting.")
    if occasion.board_only and (request.member_list, request.unit) != ("board", occasion.unit):
        raise invalid("member_list", "Only the board is invited to a board meeting. Use `board`.")
    if request.member_list == "prospects" and not (target.admits_prospects and occasion.open):
        raise invalid("member_list", "Prospects can come only to an open activity. Use `all`.")
    if not occasion.open:
        caller.require_access(tree, occasion.unit)
    if occasion.is_over or occasion.is_cancelled:
        raise Conflict(
            "occasion_over", f"The {request.kind} is over or cancelled. Choose another one."
        )
    is_for_all = occasion.open or target.admits_unconfirmed
    start = occasion.starts_at or (morning_of(occasion.starts_on) if occasion.starts_on else None)
    return Terms(
        title=occasion.title,
        units=[request.unit],
        deadline=start,
        only_confirmed=not is_for_all,
        is_formal=occasion.is_formal,
    )


def _consultation_terms(
    lookups: Lookups, tree: Tree, caller: Caller, request: InvitationRequest
) -> Terms:
    """Fetch the consultation, and refuse an invitation that it does not allow."""
    question = lookups.question("campaign", request.about_id)
    caller.require_access(tree, question.unit)
    if question.is_over:
        raise Conflict("occasion_over", "The consultation is over. Choose another one.")
    units = _overlap(tree, request.unit, question.units)
    if not units:
        raise invalid("unit", "The consultation does not ask this unit. Use one that it asks.")
    return Terms(
        title=question.title,
        units=units,
        deadline=question.closes_at,
        only_confirmed=True,
        opens_at=question.opens_at,
    )


def _overlap(tree: Tree, sending_unit: str, asked_units: list[str]) -> list[str]:
    """Return the units that are both asked by a consultation and within the sending unit.

    If all of Skåne is asked, Malmö invites Malmö. If only Malmö is asked, Skåne invites only Malmö.
    """
    if any(tree.within(sending_unit, asked) for asked in asked_units):
        return [sending_unit]
    return [asked for asked in asked_units if tree.within(asked, sending_unit)]
