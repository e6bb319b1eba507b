"""Tests the daily segment count job, including shutdown in the middle of a run."""

from datetime import date
from typing import Any

import pytest
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session

from infra.database import Database
from infra.domain.organisation.units import VersionCache, load_tree
from infra.localisation import clock
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register.new_memberships import join, join_all
from services.membership.register.segments.entrypoints import StableCountProvider
from services.membership.register.segments.runs import SegmentRun, members_to_count
from services.membership.service import MembershipService
from tests.membership.factories.members import join_request, published_events

pytestmark = pytest.mark.slow


class Settings:
    """The settings that the job reads."""

    young_age = 30


@pytest.fixture
def service(database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch) -> Any:
    """The service with its dependencies and 45 members, 15 of them young."""
    monkeypatch.setattr("services.membership.register.segments.entrypoints.PAGE_MEMBERS", 10)
    instance: Any = MembershipService()
    instance.database = database
    instance.tree = VersionCache(load_tree)
    instance.settings = Settings()
    instance.open_vault = lambda: vault
    instance.stopping = lambda: False
    with database.transaction() as session:
        born = [date(1950, 1, 1), date(1960, 1, 1), clock.today().replace(day=1)] * 15
        units = ("1280", "1281", "1282", "1283", "0114") * 9
        requests = [
            join_request(joined_on=born[2], birth_date=birth_date, unit=unit)
            for birth_date, unit in zip(born, units, strict=True)
        ]
        outcomes = join_all(session, lock_tree(session), requests, vault)
    assert all(outcome.created for outcome in outcomes)
    return instance


def young(database: Database) -> int | None:
    """Return the party's current count of young members."""
    counted = [data for name, data in published_events(database) if name == "segment_counted"]
    return {
        (segment_count["unit"], segment_count["segment"]): segment_count["count"]
        for segment_count in counted
    }.get(("SE", "young"))


def test_all_members_are_counted_by_segment_job(service: Any, database: Database) -> None:
    service.count_segments()

    assert young(database) == 15


def test_job_can_restart_immediately_after_being_interrupted_by_shutdown(
    service: Any, database: Database
) -> None:
    answers = iter([False, False, False, True])
    service.stopping = lambda: next(answers)
    service.count_segments()
    assert young(database) is None
    assert next(answers, None) is None

    service.stopping = lambda: False
    service.count_segments()
    assert young(database) == 15


def test_job_recovers_after_database_outage(
    service: Any, database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    def away(*_: object) -> None:
        raise OperationalError("SELECT", {}, Exception("gone"))

    with monkeypatch.context() as broken:
        broken.setattr("services.membership.register.segments.entrypoints.begin_run", away)
        with pytest.raises(OperationalError):
            service.count_segments()
    assert young(database) is None

    service.count_segments()
    assert young(database) == 15


def test_counts_from_superseded_run_are_not_published(service: Any, database: Database) -> None:
    def overtaken() -> bool:
        with database.transaction() as session:
            _locked(session).run += 1
        return False

    service.stopping = overtaken
    service.count_segments()

    assert young(database) is None


def _locked(session: Session) -> SegmentRun:
    result = session.get(SegmentRun, 1)
    assert result is not None
    return result


def test_segments_are_not_counted_until_member_total_is_stable(
    service: Any, database: Database, vault: Vault
) -> None:
    provider = StableCountProvider()
    provider.setup()
    service.is_count_stable = provider.get_dependency(None)

    service.count_segments_soon()
    with database.transaction() as session:
        join(session, lock_tree(session), join_request(), vault)
    service.count_segments_soon()
    assert young(database) is None

    service.count_segments_soon()
    assert young(database) == 15
    events = published_events(database)
    for _ in range(3):
        service.count_segments_soon()
    assert published_events(database) == events


def test_segment_count_is_not_triggered_without_members(database: Database) -> None:
    provider = StableCountProvider()
    provider.setup()
    with database.read_only() as session:
        assert members_to_count(session, clock.today()) is None
    assert not any(provider.is_count_stable(None) for _ in range(3))
