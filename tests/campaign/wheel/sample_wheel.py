"""Sample units, templates, wheels, entries and activities for the wheel tests."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy.orm import Session

from infra.database import Database
from infra.organisation import units
from infra.organisation.tree import Tree
from infra.organisation.units import Unit
from services.campaign.activities.models import Activity
from services.campaign.activities.schemas import ActivityRequest
from services.campaign.activities.use_cases import plan_activity
from services.campaign.templates.models import Template
from services.campaign.templates.schemas import LinkToMaterial, TemplateRequest, VersionRequest
from services.campaign.templates.use_cases import add_template
from services.campaign.wheel.entries import add_entry
from services.campaign.wheel.models import Wheel, WheelEntry
from services.campaign.wheel.schemas import (
    AdaptationRequest,
    EntryRequest,
    NextWheelRequest,
    WheelPhase,
    WheelRequest,
)
from services.campaign.wheel.use_cases import plan_wheel, publish_wheel
from tests.databases import copied, new_database
from tests.servers import PostgresServer

UNITS = [
    ("SE", "party", None),
    ("skane", "district", "SE"),
    ("1280", "branch", "skane"),
    ("1281", "branch", "skane"),
    ("1280-by", "association", "1280"),
    ("stockholms-lan", "district", "SE"),
    ("0180", "branch", "stockholms-lan"),
    ("ssu", "side_organisation", "SE"),
]
PHASES = [
    WheelPhase(name="Lyssna", from_on=date(2027, 1, 1), to_on=date(2027, 12, 31)),
    WheelPhase(name="Valrörelse", from_on=date(2030, 1, 1), to_on=date(2030, 9, 8)),
]


@contextmanager
def opened(folder: Path) -> Iterator[Session]:
    """Yield a session on a campaign database with the sample units."""
    (folder / "campaign.db").write_bytes(_made())
    database = Database(f"sqlite:///{folder}/campaign.db", "campaign")
    with database.transaction() as session:
        yield session
    database.close()


@cache
def _made() -> bytes:
    # The database file is cached, because migrating takes longer than most tests.
    with TemporaryDirectory() as folder:
        ready(f"sqlite:///{folder}/campaign.db").close()
        return Path(folder, "campaign.db").read_bytes()


def ready(url: str) -> Database:
    """Create a migrated database with the sample units."""
    result = new_database(url, "campaign")
    with result.transaction() as session:
        units.changed(session)
        for code, kind, parent in UNITS:
            session.add(
                Unit(
                    code=code,
                    name=code.title(),
                    kind=kind,
                    parent=parent,
                    population=None,
                    open=True,
                    version=1,
                    valid_from=date(2015, 1, 1),
                )
            )
    return result


def on_server(server: PostgresServer, name: str) -> Database:
    """Create a campaign database on PostgreSQL, with the sample units."""
    return ready(copied(server, name, "campaign"))


def tree(session: Session) -> Tree:
    """Return the tree of sample units."""
    return units.load_tree(session)


def templating(**changes: Any) -> TemplateRequest:
    """Build a template request."""
    request = TemplateRequest(
        id=uuid4(),
        unit="SE",
        kind="theme_meeting",
        title="Öppet möte om skolan",
        material="# Så gör ni\nBjud in grannarna.",
        links=[LinkToMaterial(title="Affisch", url="https://example.se/affisch")],
    )
    return replace(request, **changes)


def improving(**changes: Any) -> VersionRequest:
    """Build a request for a new template version."""
    request = VersionRequest(id=uuid4(), title="Bättre", material="Text", links=[])
    return replace(request, **changes)


def template(session: Session, **changes: Any) -> Template:
    """Create a template and return the stored row."""
    created, _ = add_template(session, tree(session), templating(**changes))
    return session.get_one(Template, created.id)


def planning_wheel(**changes: Any) -> WheelRequest:
    """Build a request for a four-year wheel."""
    request = WheelRequest(
        id=uuid4(),
        unit="SE",
        title="Årshjul 2027 till 2030",
        starts_on=date(2027, 1, 1),
        ends_on=date(2030, 12, 31),
        phases=PHASES,
        conference_id=None,
    )
    return replace(request, **changes)


def wheel(session: Session, **changes: Any) -> Wheel:
    """Create a draft wheel and return the stored row."""
    created, _ = plan_wheel(session, tree(session), planning_wheel(**changes))
    return session.get_one(Wheel, created.id)


def filling(template_id: UUID, **changes: Any) -> EntryRequest:
    """Build a wheel entry request."""
    request = EntryRequest(
        id=uuid4(),
        template_id=template_id,
        version=None,
        title="Temamöte i mars",
        phase="Lyssna",
        from_on=date(2027, 3, 1),
        to_on=date(2027, 3, 31),
        units=["SE"],
        unit_kind=None,
    )
    return replace(request, **changes)


def entry(session: Session, wheel_id: UUID, **changes: Any) -> WheelEntry:
    """Add an entry to the wheel, with a new template unless `template_id` is given."""
    template_id = changes.pop("template_id", None) or template(session).id
    request = filling(template_id, **changes)
    created, _ = add_entry(session, tree(session), wheel_id, request)
    return session.get_one(WheelEntry, created.id)


def published(session: Session, wheel_id: UUID) -> Wheel:
    """Publish the wheel and return it."""
    result = publish_wheel(session, wheel_id)
    session.flush()
    return result


def adapting(**changes: Any) -> AdaptationRequest:
    """Build an adaptation request."""
    request = AdaptationRequest(
        title=None, material=None, links=None, from_on=None, to_on=None, dropped=False
    )
    return replace(request, **changes)


def following(**changes: Any) -> NextWheelRequest:
    """Build a request to copy a wheel to the next term."""
    request = NextWheelRequest(id=uuid4(), title="Nästa", years=4, conference_id=None)
    return replace(request, **changes)


def activity(session: Session, status: str = "planned", **changes: Any) -> Activity:
    """Create an activity with the given status."""
    starts_at = changes.get("starts_at", datetime(2027, 3, 15, 17, tzinfo=UTC))
    request = ActivityRequest(
        id=uuid4(),
        unit="1280",
        kind="theme_meeting",
        title="Skolan på torget",
        description=None,
        mode="physical",
        place=None,
        link=None,
        open=None,
        closed_reason=None,
        starts_at=starts_at,
        ends_at=starts_at + timedelta(hours=2),
        limit=None,
        entry_id=None,
        leader=None,
        partners=[],
        other_partners=[],
        areas=[],
        campaign_id=None,
    )
    result = plan_activity(session, tree(session), replace(request, **changes))[0]
    stored = session.get_one(Activity, result.id)
    stored.status = status
    session.flush()
    return stored
