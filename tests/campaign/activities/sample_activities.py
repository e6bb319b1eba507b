"""Sample data and helpers for the activity tests."""

import json
from dataclasses import replace
from datetime import UTC, date, datetime
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Database, insert_ignore
from infra.events.outbox import OutboxRow
from infra.organisation import units
from infra.organisation.units import Unit
from services.campaign.activities import signups as activities_signups
from services.campaign.activities.attendance import record_attendance
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.schemas import ActivityRequest, AttendanceRequest
from services.campaign.activities.signup_schemas import SignupRequest
from services.campaign.activities.use_cases import plan_activity
from services.campaign.members.known_members import MemberUnit
from tests.databases import new_database

Row = dict[str, Any]

NOW = datetime(2026, 6, 1, 10, tzinfo=UTC)
ANNA = UUID("11111111-1111-4111-8111-111111111111")
BO = UUID("22222222-2222-4222-8222-222222222222")
CILLA = UUID("33333333-3333-4333-8333-333333333333")
UNITS = (
    ("SE", "party", None, True),
    ("skane", "district", "SE", True),
    ("1280", "branch", "skane", True),
    ("1281", "branch", "skane", False),
    ("ssu", "side_organisation", "SE", True),
)


def made(url: str) -> Database:
    """Create a migrated campaign database with the sample units."""
    database = new_database(url, "campaign")
    with database.transaction() as session:
        for code, kind, parent, is_open in UNITS:
            about: Row = {"name": code, "population": None, "version": 1, "open": is_open}
            day = date(2015, 1, 1)
            session.add(Unit(code=code, kind=kind, parent=parent, valid_from=day, **about))
        join(session, ANNA, BO, CILLA)
    return database


def embedded(folder: Path) -> Database:
    """Create the sample database as a SQLite file in `folder`."""
    return made(f"sqlite:///{folder}/campaign.db")


def planning_of(**changes: Any) -> ActivityRequest:
    """Build a request to plan an activity for tomorrow evening."""
    request = ActivityRequest(
        id=uuid4(),
        unit="1280",
        kind="theme_meeting",
        title="Skolan i Malmö",
        description=None,
        mode="physical",
        place=None,
        link=None,
        starts_at=datetime(2026, 6, 2, 16, tzinfo=UTC),
        ends_at=datetime(2026, 6, 2, 18, tzinfo=UTC),
        open=None,
        closed_reason=None,
        limit=None,
        entry_id=None,
        leader=None,
        partners=[],
        other_partners=[],
        areas=[],
        campaign_id=None,
    )
    return replace(request, **changes)


def plan(session: Session, request: ActivityRequest | None = None, **changes: Any) -> Activity:
    """Plan an activity and return its stored row."""
    tree = units.load_tree(session)
    activity, _ = plan_activity(session, tree, request or planning_of(**changes))
    return session.get_one(Activity, activity.id)


def past(**changes: Any) -> Row:
    """Return the start and end times for an activity yesterday evening."""
    times = {
        "starts_at": datetime(2026, 5, 31, 16, tzinfo=UTC),
        "ends_at": datetime(2026, 5, 31, 18, tzinfo=UTC),
    }
    return {**times, **changes}


def join(session: Session, *members: UUID, unit: str = "1280") -> None:
    """Store members in a unit, as if their join events had been handled."""
    rows = [
        {"member_id": each, "event_id": uuid4(), "since": date(2020, 1, 1), "unit": unit}
        for each in members
    ]
    insert_ignore(session, MemberUnit, rows, "event_id")


def sign_up(session: Session, activity: Activity, **changes: Any) -> Signup:
    """Sign up for the activity. A new member is used unless `changes` names a person."""
    person = {"member_id": None if changes.get("prospect_id") else uuid4(), "prospect_id": None}
    request = SignupRequest(**{"id": uuid4(), "remote": None, **person, **changes})
    if request.member_id is not None:
        join(session, request.member_id)
    signup, _ = activities_signups.sign_up(session, activity, request)
    return session.get_one(Signup, signup.id)


def came(session: Session, activity: Activity, *members: UUID, **changes: Any) -> None:
    """Record that these members attended the activity."""
    join(session, *members)
    request = AttendanceRequest(
        members=list(members), prospects=[], guests=None, signatures=None, held_on=None
    )
    record_attendance(session, activity, replace(request, **changes))


def published(session: Session) -> list[tuple[str, Row]]:
    """Return the name and data of each event in the outbox, in order."""
    rows = session.scalars(select(OutboxRow).order_by(OutboxRow.id))
    return [(row.name, json.loads(row.body)["data"]) for row in rows]


def names(session: Session) -> list[str]:
    """Return the names of the events in the outbox, in order."""
    return [name for name, _ in published(session)]
