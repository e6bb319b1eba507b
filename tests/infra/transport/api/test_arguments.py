"""Tests what a route's method gets without asking: a transaction, and the check of the unit."""

from contextlib import closing
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

import pytest
from nameko.testing.services import worker_factory
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, Invalid, NotFound
from infra.core.ids import new_id
from infra.localisation import clock
from infra.programme.tree import Node, Tree
from infra.security.caller import Caller
from infra.service import Service, http
from services.campaign.conversations.workplaces.use_cases import Workplace
from tests.support.databases import new_database

MILL = new_id()


@dataclass
class Change:
    name: str = "Varvet"
    unit: str | None = None


def allow_everybody(caller: Caller, tree: Tree, workplace: Workplace) -> None:
    pass


class Workplaces(Service):
    @http("PATCH", "/workplaces/<uuid:workplace_id>", "campaign:write")
    def rename(self, session: Session, workplace: Workplace, body: Change) -> None:
        workplace.name = body.name
        session.flush()
        if not body.name:
            raise Conflict("word_in_use", "The name is empty.")

    @http("GET", "/workplaces/<uuid:workplace_id>", "campaign:read")
    def get_name(self, workplace: Annotated[Workplace, allow_everybody]) -> str:
        return workplace.name

    @http("GET", "/counts/<unit>", "campaign:read")
    def count_by_path(self, unit: str) -> int:
        return 1

    @http("GET", "/counts", "campaign:read")
    def count_by_query(self, query: Change) -> int:
        return 1

    @http("GET", "/units/<code>/count", "campaign:read")
    def count_by_code(self, code: str) -> int:
        return 1


@pytest.fixture
def service_for(tmp_path):
    parents = {"SE": None, "skane": "SE", "halland": "SE"}
    tree = Tree(
        Node(code, code, "district", parent, 1, True, clock.today())
        for code, parent in parents.items()
    )

    def service_for(unit: str) -> Workplaces:
        caller = Caller("test", frozenset(), unit, expires=0)
        service = worker_factory(Workplaces, database=database, caller=caller)
        service.units.tree.return_value = tree
        return service

    with closing(new_database(f"sqlite:///{tmp_path}/campaign.db", "campaign")) as database:
        with database.transaction() as session:
            session.add(Workplace(id=MILL, unit="skane", name="Bruket"))
        yield service_for


def test_change_to_path_row_is_committed(service_for) -> None:
    service_for("skane").rename(MILL, Change())
    assert service_for("skane").get_name(MILL) == "Varvet"


@pytest.mark.parametrize(
    ("unit", "change", "error"),
    [
        ("halland", Change(), Forbidden),
        ("skane", Change(unit="halland"), Forbidden),
        ("SE", Change(unit="atlantis"), Invalid),
        ("skane", Change(name=""), Conflict),
    ],
)
def test_refused_change_stores_nothing(service_for, unit, change, error) -> None:
    with pytest.raises(error):
        service_for(unit).rename(MILL, change)
    assert service_for("skane").get_name(MILL) == "Bruket"


def test_unknown_row_is_not_found(service_for) -> None:
    with pytest.raises(NotFound):
        service_for("SE").get_name(new_id())


def test_annotation_replaces_the_unit_check(service_for) -> None:
    assert service_for("halland").get_name(MILL) == "Bruket"


@pytest.mark.parametrize("unit", ["halland", ""])
def test_unit_is_checked_without_a_session(service_for, unit) -> None:
    with pytest.raises(Forbidden):
        service_for("skane").count_by_path(unit)
    with pytest.raises(Forbidden):
        service_for("skane").count_by_query(Change(unit=unit))


def test_code_in_path_is_checked_as_a_unit(service_for) -> None:
    assert service_for("skane").count_by_code("skane") == 1
    with pytest.raises(Forbidden):
        service_for("skane").count_by_code("halland")


def test_route_with_unauthorised_id_fails_at_import() -> None:
    def delete(self, session: Session, workplace_id: UUID) -> None:
        pass

    with pytest.raises(TypeError, match="Nothing authorises workplace_id of delete"):
        http("DELETE", "/workplaces/<uuid:workplace_id>", "campaign:write")(delete)


def test_writing_route_without_session_fails_at_import() -> None:
    def rename(self, workplace: Workplace) -> None:
        pass

    with pytest.raises(TypeError, match="Give rename a `session`"):
        http("PATCH", "/workplaces/<uuid:workplace_id>", "campaign:write")(rename)
