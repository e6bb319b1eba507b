"""Runs the code in the contributors' guides on events that are published again."""

import re
import sys
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from types import ModuleType
from typing import Any
from uuid import UUID, uuid4

import pytest
from alembic.migration import MigrationContext
from alembic.operations import Operations
from sqlalchemy import select
from sqlalchemy.orm import Session, registry

from infra.database import Base
from infra.events.event import Event
from infra.localisation import clock
from infra.programme.tree import ROOT
from samtal.feeds.subscriptions import of_class
from services.mail.automatic import entrypoints as mail_entrypoints
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import automatic_id
from services.mail.texts import kinds
from tests.mail.harness import TREE
from tests.support.databases import new_database
from tests.support.process import PROJECT

COMPLETED = "course_completed"
VOIDED = "course_completion_voided"


def listing(guide: str, heading: str) -> str:
    """Return the first Python listing after a heading of a guide."""
    text = (PROJECT / "docs/contributing" / guide).read_text("utf-8")
    section = text.split(f"# {heading}\n")[1]
    return str(re.findall(r"```python\n(.*?)```", section, re.DOTALL)[0])


def publish(service: Any, session: Session, source: str, name: str, **fields: object) -> None:
    """Give the service's handler a new event, with those of the fields that the handler reads."""
    event_type = f"{source}.{name}.v1"
    [handler] = [found for found in of_class(type(service)) if found.event_type == event_type]
    data = handler.schema.load({field: str(value) for field, value in fields.items()})
    event = Event(uuid4(), source, event_type, clock.rfc3339(clock.now()), data, 1, "")
    getattr(service, handler.method)(session, [event])


@pytest.fixture
def session(tmp_path: Path) -> Iterator[Session]:
    database = new_database(f"sqlite:///{tmp_path}/mail.db", "mail")
    with closing(database), database.transaction() as session:
        yield session


@pytest.fixture
def thanking_service(monkeypatch: pytest.MonkeyPatch) -> Any:
    """A service with the mail guide's handler, which sees the names of the module it belongs in."""
    kind_names = dict(vars(kinds))
    exec(listing("add-a-message.md", "1. Declare the kind"), kind_names)
    monkeypatch.setattr(kinds, "ATTENDANCE_THANKS", kind_names["ATTENDANCE_THANKS"], raising=False)
    handler_names = vars(mail_entrypoints) | {"automatic_id": automatic_id}
    exec(listing("add-a-message.md", "3. Queue the mail"), handler_names)
    return type("Mail", (), {"name": "mail", "thank": handler_names["thank_attendees"]})()


@pytest.fixture
def diplomas(session: Session, monkeypatch: pytest.MonkeyPatch) -> Any:
    """The service guide's entrypoints, with the guide's table in the session's database."""

    class GuideBase(Base):
        """Keeps the guide's table out of the real models, which other tests inspect."""

        __abstract__ = True
        _sa_registry = registry()
        metadata = _sa_registry.metadata

    def load(name: str, file: str) -> ModuleType:
        module = ModuleType(name)
        monkeypatch.setitem(sys.modules, name, module)
        exec(listing("add-a-service.md", f"`{file}`"), vars(module))
        return module

    load("services.diplomas", "__init__.py")
    with monkeypatch.context() as patch:
        patch.setattr("infra.database.Base", GuideBase)
        load("services.diplomas.counting", "counting.py")
    with Operations.context(MigrationContext.configure(session.connection())):
        load("diplomas_migration", "migrations/versions/0001_schema.py").upgrade()
    entrypoints = load("services.diplomas.entrypoints", "entrypoints.py").DiplomaEntrypoints
    return type("Diplomas", (entrypoints,), {"name": "diplomas"})()


def test_mail_recipe_thanks_each_attendee_once_for_each_activity(
    session: Session, thanking_service: Any
) -> None:
    def attend(member_id: UUID, activity_id: UUID) -> None:
        ids = {"member_id": member_id, "activity_id": activity_id}
        publish(thanking_service, session, "campaign", "activity_attended", **ids)

    anna = uuid4()
    bo = uuid4()
    meeting = uuid4()
    canvass = uuid4()
    attend(anna, meeting)
    attend(bo, meeting)
    attend(anna, canvass)

    attend(anna, meeting)  # An officer has marked her as absent, and then as present again.

    addressee_ids = session.scalars(select(Delivery.addressee_id)).all()
    assert addressee_ids.count(anna) == 2
    assert addressee_ids.count(bo) == 1


@pytest.mark.parametrize(
    ("event_names", "expected_count"),
    [
        pytest.param([], 0, id="no events"),
        pytest.param([COMPLETED, VOIDED], 0, id="merge"),
        pytest.param([COMPLETED, VOIDED, COMPLETED], 1, id="undone merge"),
        pytest.param([VOIDED, COMPLETED, COMPLETED], 1, id="undone merge, void first"),
        pytest.param([COMPLETED, COMPLETED, VOIDED], 1, id="undone merge, void last"),
    ],
)
def test_service_recipe_counts_a_completion_through_corrections(
    session: Session, diplomas: Any, event_names: list[str], expected_count: int
) -> None:
    completion_id = uuid4()
    for name in event_names:
        publish(diplomas, session, "training", name, completion_id=completion_id, unit="1280")

    counting = sys.modules["services.diplomas.counting"]
    assert counting.count_diplomas(session, TREE, ROOT) == expected_count


@pytest.mark.usefixtures("diplomas")
def test_service_recipe_leaves_the_real_models_alone() -> None:
    assert not [
        mapper for mapper in Base.registry.mappers if "diplomas" in mapper.class_.__module__
    ]
    assert not [table for table in Base.metadata.tables if "diploma" in table]
