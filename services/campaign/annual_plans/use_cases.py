"""Creates, publishes and copies annual plans, and adds and changes their entries.

Callers must lock an existing plan's row before passing the plan to these functions.
"""

from collections.abc import Sequence
from datetime import date, timedelta
from uuid import UUID

from sqlalchemy import exists, func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.core.ids import new_id
from infra.database import Created, insert_ignore
from infra.database.idempotent_create import create_one, digest, matches_request
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import provided_fields
from services.campaign.activities.models import Activity
from services.campaign.annual_plans.models import AnnualPlan, AnnualPlanEntry
from services.campaign.annual_plans.queries import active_entries, get_entry
from services.campaign.annual_plans.schemas import (
    AnnualPlanPhase,
    AnnualPlanRequest,
    EntryChange,
    EntryRequest,
    NextAnnualPlanRequest,
)
from services.campaign.annual_plans.templates import Template, TemplateVersion, get_version

ANNUAL_PLAN_LEVELS = ("party", "district")
MAX_TERM_YEARS = 4
MAX_YEARS_AHEAD = 10
MAX_ENTRIES = 500


def plan_annual_plan(
    session: Session, tree: Tree, request: AnnualPlanRequest
) -> Created[AnnualPlan]:
    phases = _phases_as_json(request.phases)
    plan = AnnualPlan(**{**vars(request), "phases": phases}, created_at=clock.now())
    plan.digest = digest(request)
    return _insert_annual_plan(session, tree, plan)


def _insert_annual_plan(session: Session, tree: Tree, plan: AnnualPlan) -> Created[AnnualPlan]:
    return create_one(
        session,
        plan,
        check=lambda: _check_annual_plan(session, tree, plan),
        is_replay=lambda stored: stored.digest == plan.digest,
    )


def _phases_as_json(phases: Sequence[AnnualPlanPhase]) -> list[dict[str, str]]:
    return [
        {"name": phase.name, "from_on": str(phase.from_on), "to_on": str(phase.to_on)}
        for phase in phases
    ]


def _check_annual_plan(session: Session, tree: Tree, plan: AnnualPlan) -> None:
    if tree.check_known(plan.unit).kind not in ANNUAL_PLAN_LEVELS:
        raise invalid("unit", "Only the party and its districts have annual plans.")
    today = clock.today()
    tree.check_active_on(plan.unit, today)
    if plan.starts_on > clock.add_months(today, 12 * MAX_YEARS_AHEAD):
        raise invalid(
            "starts_on", f"The day is more than {MAX_YEARS_AHEAD} years ahead. Use an earlier one."
        )
    latest_end = clock.add_months(plan.starts_on, 12 * MAX_TERM_YEARS)
    if not plan.starts_on <= plan.ends_on < latest_end:
        raise invalid("ends_on", f"A term ends within {MAX_TERM_YEARS} years of its start.")
    _check_phases(plan)
    if plan.conference_id is not None:
        conference = session.get(Activity, plan.conference_id)
        if conference is None or not conference.rules.conference:
            raise invalid("conference_id", "There is no such conference.")


def _check_phases(plan: AnnualPlan) -> None:
    names: set[str] = set()
    first_free_day = plan.starts_on
    for index, phase in enumerate(plan.phases):
        from_on = date.fromisoformat(phase["from_on"])
        to_on = date.fromisoformat(phase["to_on"])
        plan.check_days(from_on, to_on, f"phases.{index}.")
        if from_on < first_free_day:
            raise invalid(
                f"phases.{index}.from",
                "The phase begins before the last one ends. Use a later day.",
            )
        if phase["name"] in names:
            raise invalid(f"phases.{index}.name", "Another phase has this name. Choose another.")
        names.add(phase["name"])
        first_free_day = to_on + timedelta(days=1)


def publish_annual_plan(session: Session, plan: AnnualPlan) -> AnnualPlan:
    """Make an annual plan visible to the units that it covers."""
    if plan.published_at is not None:
        return plan
    if not active_entries(session, plan.id):
        raise Conflict("annual_plan_empty", "The annual plan has no entries. Add one first.")
    missing_material_condition = exists().where(
        AnnualPlanEntry.plan_id == plan.id,
        AnnualPlanEntry.withdrawn_at.is_(None),
        TemplateVersion.template_id == AnnualPlanEntry.template_id,
        TemplateVersion.version == AnnualPlanEntry.version,
        ~TemplateVersion.has_material,
    )
    if session.scalar(select(missing_material_condition)):
        raise Conflict(
            "annual_plan_lacks_material",
            "The annual plan has an entry without material. Withdraw it first.",
        )
    plan.published_at = clock.now()
    return plan


def add_entry(
    session: Session, tree: Tree, plan: AnnualPlan, request: EntryRequest
) -> Created[AnnualPlanEntry]:
    """Add an entry (an activity that units should hold) to a draft or published annual plan.

    The entry uses the latest version of its activity template, unless the request specifies one.
    """
    entry = AnnualPlanEntry(**vars(request), plan_id=plan.id, created_at=clock.now())

    def check() -> None:
        _choose_template_version(session, tree, plan, entry)
        _check_new_entry(session, tree, plan, entry)

    return create_one(
        session,
        entry,
        check=check,
        is_replay=lambda row: matches_request(row, request, if_sent=["version"], plan_id=plan.id),
    )


def _choose_template_version(
    session: Session, tree: Tree, plan: AnnualPlan, entry: AnnualPlanEntry
) -> None:
    """Check that the plan may use the entry's activity template, and fill in its version."""
    template = session.get(Template, entry.template_id)
    if template is None or not template.is_visible_to(tree, plan.unit):
        raise invalid(
            "template_id",
            "The annual plan's unit sees no such template. `GET /templates` lists them.",
        )
    entry.version = _check_version(session, template, entry.version, "template_id")


def _check_version(session: Session, template: Template, version: int | None, field: str) -> int:
    """Return the version, by default the latest. Raises Invalid on `field` if it lacks material."""
    version = template.check_version(version)
    if not get_version(session, template.id, version).has_material:
        raise invalid(field, "The template has no material. Add some to it first.")
    return version


def _check_new_entry(
    session: Session, tree: Tree, plan: AnnualPlan, entry: AnnualPlanEntry
) -> None:
    if entry.phase is not None and entry.phase not in {phase["name"] for phase in plan.phases}:
        raise invalid(
            "phase", "The annual plan has no such phase. Use the name of one of its phases."
        )
    plan.check_days(entry.from_on, entry.to_on)
    for index, unit in enumerate(entry.units):
        tree.check_active_on(unit, clock.today(), f"units.{index}")
        plan.check_includes(tree, unit, f"units.{index}")
    count = session.scalar(select(func.count()).where(AnnualPlanEntry.plan_id == plan.id)) or 0
    if count >= MAX_ENTRIES:
        raise Conflict("annual_plan_full", f"An annual plan has at most {MAX_ENTRIES} entries.")


def change_entry(
    session: Session, plan: AnnualPlan, entry_id: UUID, request: EntryChange
) -> AnnualPlanEntry:
    """Change, withdraw or restore an entry in an annual plan. The plan must be locked."""
    entry = get_entry(session, plan.id, entry_id, lock=True)
    changes = dict(provided_fields(request))
    plan.check_days(changes.get("from_on", entry.from_on), changes.get("to_on", entry.to_on))
    if "version" in changes:
        template = session.get_one(Template, entry.template_id)
        is_other_version = request.version != entry.version
        if is_other_version and not template.is_visible_to(load_tree(session), plan.unit):
            raise invalid("version", "The template is no longer shared. Keep the entry's version.")
        _check_version(session, template, request.version, "version")
    if "withdrawn" in changes:
        is_withdrawn = changes.pop("withdrawn")
        if is_withdrawn:
            changes["withdrawn_at"] = entry.withdrawn_at or clock.now()
        else:
            changes["withdrawn_at"] = None
    for name, value in changes.items():
        setattr(entry, name, value)
    return entry


def copy_annual_plan(
    session: Session, tree: Tree, plan: AnnualPlan, request: NextAnnualPlanRequest
) -> Created[AnnualPlan]:
    """Copy an annual plan and its entries, moving all dates forward by `request.years`.

    The copy is a draft without the withdrawn entries, and uses the latest template versions. If a
    template is no longer shared with the plan's unit, the entry keeps its version.
    """
    copy = AnnualPlan(
        id=request.id,
        unit=plan.unit,
        title=request.title,
        starts_on=_later(plan.starts_on, request.years),
        ends_on=_later(plan.ends_on, request.years),
        phases=[_later_phase(phase, request.years) for phase in plan.phases],
        conference_id=request.conference_id,
        previous_id=plan.id,
        created_at=clock.now(),
        # Do not hash the original plan's fields. They can change between a request and its retry.
        digest=digest(request, plan.id),
    )
    created = _insert_annual_plan(session, tree, copy)
    if created.is_new:
        _copy_entries(session, tree, plan, request)
    return created


def _copy_entries(
    session: Session, tree: Tree, plan: AnnualPlan, request: NextAnnualPlanRequest
) -> None:
    entries = active_entries(session, plan.id)
    template_ids = {entry.template_id for entry in entries}
    templates = session.scalars(select(Template).where(Template.id.in_(template_ids)))
    latest_versions = {
        template.id: template.version
        for template in templates
        if template.is_visible_to(tree, plan.unit)
    }
    now = clock.now()
    copies = [
        AnnualPlanEntry(
            id=new_id(),
            plan_id=request.id,
            template_id=entry.template_id,
            version=latest_versions.get(entry.template_id, entry.version),
            title=entry.title,
            phase=entry.phase,
            from_on=_later(entry.from_on, request.years),
            to_on=_later(entry.to_on, request.years),
            units=entry.units,
            unit_kind=entry.unit_kind,
            created_at=now,
        )
        for entry in entries
    ]
    insert_ignore(session, AnnualPlanEntry, copies)


def _later_phase(phase: dict[str, str], years: int) -> dict[str, str]:
    return {
        "name": phase["name"],
        "from_on": str(_later(date.fromisoformat(phase["from_on"]), years)),
        "to_on": str(_later(date.fromisoformat(phase["to_on"]), years)),
    }


def _later(day: date, years: int) -> date:
    return clock.add_months(day, 12 * years)
