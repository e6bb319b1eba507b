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


class Details(NamedTuple):
    title: str
    units: list[str]
    deadline: datetime | None
    only_confirmed: bool
    confirmed_by: datetime | None = None  # The time by which a member must have been confirmed.
    is_formal: bool = False


def new_invitation(
    lookups: Lookups, tree: Tree, caller: Caller, request: InvitationRequest
) -> Message:
    """Validate and build a mail that invites members to an activity, course or consultation."""
    tree.check_active_on(request.unit, clock.today())
    kind = KINDS[request.kind]
    topic = not_none(kind.topic)
    read = _check_consultation if kind.asks_question else _check_occasion
    try:
        details = read(lookups, tree, caller, request)
    except NotFound:
        raise invalid("about_id", f"It is unknown. Use an id from GET {topic.list_path}.") from None
    audience = replace(
        audience_of(request),
        units=details.units,
        only_confirmed=details.only_confirmed,
        confirmed_by=details.confirmed_by,
        in_units_since=clock.day_of(details.confirmed_by) if details.confirmed_by else None,
    )
    check_audience(lookups, audience)
    return new_message(
        audience,
        id=request.id,
        kind=request.kind,
        source=topic.source,
        about_id=request.about_id,
        unit=request.unit,
        subject=" ".join(details.title.split())[:MAX_LINE_LENGTH],
        text=request.text,
        is_summons=details.is_formal and request.member_list != "prospects",
        digest=digest(request),
        **extra_columns(request, details.deadline),
    )


def _check_occasion(
    lookups: Lookups, tree: Tree, caller: Caller, request: InvitationRequest
) -> Details:
    topic = not_none(KINDS[request.kind].topic)
    occasion = lookups.occasion(topic.source, request.about_id)
    if occasion.board_only and occasion.unit not in boards_of_caller(caller):
        raise NotFound("Only the board sees a board meeting.")
    if occasion.board_only and (request.member_list, request.unit) != ("board", occasion.unit):
        raise invalid("member_list", "Only the board is invited to a board meeting. Use `board`.")
    if request.member_list == "prospects" and not (topic.admits_prospects and occasion.open):
        raise invalid("member_list", "Prospects can come only to an open activity. Use `all`.")
    if not occasion.open:
        caller.require_access(tree, occasion.unit)
    if occasion.is_over or occasion.is_cancelled:
        raise Conflict(
            "occasion_over", f"The {request.kind} is over or cancelled. Choose another one."
        )
    is_for_all = occasion.open or topic.admits_unconfirmed
    start = occasion.starts_at or (morning_of(occasion.starts_on) if occasion.starts_on else None)
    return Details(
        occasion.title,
        [request.unit],
        deadline=start,
        only_confirmed=not is_for_all,
        is_formal=occasion.is_formal,
    )


def _check_consultation(
    lookups: Lookups, tree: Tree, caller: Caller, request: InvitationRequest
) -> Details:
    question = lookups.question("campaign", request.about_id)
    caller.require_access(tree, question.unit)
    if question.is_over:
        raise Conflict("occasion_over", "The consultation is over. Choose another one.")
    units = [unit for unit in question.units if tree.within(unit, request.unit)]
    if any(tree.within(request.unit, unit) for unit in question.units):
        units = [request.unit]
    if not units:
        raise invalid("unit", "The consultation does not ask this unit. Use one that it asks.")
    return Details(
        question.title,
        units,
        question.closes_at,
        only_confirmed=True,
        confirmed_by=question.opens_at,
    )
