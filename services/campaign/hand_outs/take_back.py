"""Releases all of a volunteer's areas, for example after their access is revoked."""

from datetime import UTC

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.queries import is_within
from infra.errors import invalid
from infra.organisation.tree import Tree
from services.campaign.areas.assignments import end_assignments
from services.campaign.areas.models import AreaAssignment
from services.campaign.areas.queries import is_active
from services.campaign.hand_outs.schemas import TakeBackRequest, TakeBackResponse


def take_back_areas(session: Session, tree: Tree, request: TakeBackRequest) -> TakeBackResponse:
    now = clock.now()
    if request.done_since is not None and request.done_since > now:
        raise invalid("done_since", "The time is in the future. Use the time when access began.")
    query = (
        select(AreaAssignment)
        .order_by(AreaAssignment.id)
        .where(
            AreaAssignment.assignee == request.assignee,
            is_within(AreaAssignment.unit, tree, request.unit),
        )
    )
    held = session.scalars(query.where(is_active(now)).with_for_update()).all()
    end_assignments(session, held, "released", now)
    if request.done_since is None:
        return TakeBackResponse(released=len(held), reopened=0)
    query = query.where(
        AreaAssignment.release_reason == "done",
        AreaAssignment.ended_at >= request.done_since.astimezone(UTC),
    )
    done = session.scalars(query.with_for_update()).all()
    for assignment in done:
        assignment.release_reason = "mistake"
    return TakeBackResponse(released=len(held), reopened=len(done))
