"""Limits the areas that a volunteer's phone can take, or mark as done.

A phone is a caller that signed in with a canvass's link, and the caller's `subject` identifies it.
Anybody may have seen the link, so one phone must not be able to block all areas. Other callers have
no such limits.
"""

from datetime import timedelta

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, invalid
from infra.localisation import clock
from infra.security.caller import Caller
from services.campaign.areas.models import AreaAssignment
from services.campaign.areas.progress import AreaRound
from services.campaign.areas.queries import active_assignment_condition
from services.campaign.conversations.permissions import lock_phone, phone_session
from services.campaign.door_knocking.hand_outs import HandOutRequest

MAX_AREAS_HELD = 2
MAX_AREAS_PER_DAY = 10
MAX_HOURS_HELD = 24
"""The maximum number of hours that an area stays assigned to a volunteer's phone.

The limit is needed because this service is not notified when a volunteer's sign-in link is revoked.
"""


def check_hand_out(session: Session, caller: Caller, request: HandOutRequest) -> None:
    """Raise an error unless the volunteer's phone is allowed to take an area.

    Call this before locking any rows, because it takes the phone's lock, which must come first.
    """
    link = phone_session(caller)
    now = clock.now()
    if link is None:
        return
    if link.until <= now:
        raise Forbidden("Your access has ended. Ask for a new link.", code="access_ended")
    if request.until > link.until:
        raise invalid("until", f"Your link ends at {clock.rfc3339(link.until)}. End by then.")
    if request.until > now + timedelta(hours=MAX_HOURS_HELD):
        raise invalid("until", f"A phone has an area for {MAX_HOURS_HELD} hours. End by then.")
    for field in ("assigned_at", "mode"):
        if getattr(request, field) is not None:
            raise invalid(field, "Only officers can choose this. Leave it out.")
    lock_phone(session, caller.subject)
    is_replay = session.get(AreaAssignment, request.id) is not None
    if not is_replay:
        _check_area_count(session, caller.subject)


def _check_area_count(session: Session, subject: str) -> None:
    now = clock.now()
    query = select(
        func.count().filter(active_assignment_condition(now)),
        func.count().filter(AreaAssignment.assigned_at > now - timedelta(days=1)),
    ).where(AreaAssignment.assignee == subject)
    held, recent = session.execute(query).one()
    if held >= MAX_AREAS_HELD:
        message = f"A phone can have {MAX_AREAS_HELD} areas at a time. Release one first."
        raise Conflict("too_many_areas", message, {"assignee": [message]})
    if recent >= MAX_AREAS_PER_DAY:
        message = f"A phone gets {MAX_AREAS_PER_DAY} areas in 24 hours. Ask an officer for more."
        raise Conflict("too_many_areas", message, {"assignee": [message]})


def check_done_has_doors(session: Session, caller: Caller, assignment: AreaAssignment) -> None:
    """Raise Invalid if a volunteer marks an area as done before any door is reported.

    This applies only to volunteers who signed in with a link.
    """
    if phone_session(caller) is None or assignment.release_reason != "done":
        return
    progress = session.get(AreaRound, (assignment.area_id, assignment.round))
    if progress is None or progress.doors == 0:
        raise invalid("reason", "No door of the area is reported. Release it as `unfinished`.")
