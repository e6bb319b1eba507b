from collections.abc import Sequence
from datetime import date, timedelta
from uuid import UUID

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one, digest
from infra.database.queries import get_row
from infra.errors import Conflict, invalid
from infra.organisation.tree import Tree
from services.campaign.activities.models import Activity
from services.campaign.templates.models import TemplateVersion
from services.campaign.wheel.models import Wheel, WheelEntry
from services.campaign.wheel.queries import active_entries
from services.campaign.wheel.schemas import WheelPhase, WheelRequest

WHEEL_LEVELS = ("party", "district")
MAX_TERM_YEARS = 4
MAX_YEARS_AHEAD = 10
REQUEST_FIELDS = ("unit", "title", "starts_on", "ends_on", "phases", "conference_id", "previous_id")


def plan_wheel(session: Session, tree: Tree, request: WheelRequest) -> tuple[Wheel, bool]:
    phases = _phases_as_json(request.phases)
    wheel = Wheel(**{**vars(request), "phases": phases}, created_at=clock.now())
    wheel.digest = digest(wheel, REQUEST_FIELDS)
    return create_wheel(session, tree, wheel)


def create_wheel(session: Session, tree: Tree, wheel: Wheel) -> tuple[Wheel, bool]:
    return create_one(
        session,
        wheel,
        check=lambda: _check_wheel(session, tree, wheel),
        is_replay=lambda stored: stored.digest == wheel.digest,
    )


def _phases_as_json(phases: Sequence[WheelPhase]) -> list[dict[str, str]]:
    return [
        {"name": phase.name, "from_on": str(phase.from_on), "to_on": str(phase.to_on)}
        for phase in phases
    ]


def _check_wheel(session: Session, tree: Tree, wheel: Wheel) -> None:
    if tree.check_known(wheel.unit).kind not in WHEEL_LEVELS:
        raise invalid("unit", "Only the party and its districts have wheels.")
    today = clock.today()
    tree.check_active_on(wheel.unit, today)
    if wheel.starts_on > clock.add_months(today, 12 * MAX_YEARS_AHEAD):
        raise invalid(
            "starts_on", f"The day is more than {MAX_YEARS_AHEAD} years ahead. Use an earlier one."
        )
    latest_end = clock.add_months(wheel.starts_on, 12 * MAX_TERM_YEARS)
    if not wheel.starts_on <= wheel.ends_on < latest_end:
        raise invalid("ends_on", f"A term ends within {MAX_TERM_YEARS} years of its start.")
    _check_phases(wheel)
    if wheel.conference_id is not None:
        kind = select(Activity.kind).where(Activity.id == wheel.conference_id)
        if session.scalar(kind) != "conference":
            raise invalid("conference_id", "There is no such conference.")


def _check_phases(wheel: Wheel) -> None:
    names: set[str] = set()
    first_free_day = wheel.starts_on
    for index, phase in enumerate(wheel.phases):
        from_on, to_on = date.fromisoformat(phase["from_on"]), date.fromisoformat(phase["to_on"])
        wheel.check_days(from_on, to_on, f"phases.{index}.")
        if from_on < first_free_day:
            raise invalid(
                f"phases.{index}.from",
                "The phase begins before the last one ends. Use a later day.",
            )
        if phase["name"] in names:
            raise invalid(f"phases.{index}.name", "Another phase has this name. Choose another.")
        names.add(phase["name"])
        first_free_day = to_on + timedelta(days=1)


def publish_wheel(session: Session, wheel_id: UUID) -> Wheel:
    """Make a yearly plan visible to the units that it covers."""
    wheel = get_row(session, Wheel, wheel_id, lock=True)
    if wheel.published_at is not None:
        return wheel
    if not active_entries(session, wheel_id):
        raise Conflict("The wheel has no entries. Add one first.")
    lacks_material = exists().where(
        WheelEntry.wheel_id == wheel_id,
        WheelEntry.withdrawn_at.is_(None),
        TemplateVersion.template_id == WheelEntry.template_id,
        TemplateVersion.version == WheelEntry.version,
        ~TemplateVersion.has_material,
    )
    if session.scalar(select(lacks_material)):
        raise Conflict("The wheel has an entry without material. Withdraw it first.")
    wheel.published_at = clock.now()
    return wheel
