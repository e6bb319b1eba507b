"""A service that lacks something that the others rely on refuses to start, and says what."""

from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import ConfigError
from infra.database import Database
from infra.events.event import Event
from infra.service import PersonExports, Service, TokenRevocations, UnitHandlers, event_handler
from infra.service.requirements import check_requirements
from tests.support.handlers import subscription_of


class Bare(Service):
    name = "training"


class Undeclared(PersonExports, TokenRevocations, UnitHandlers):
    name = "training"


class Impersonal(Undeclared):
    no_export_reason = "It stores only sums."
    no_erasure_reason = "It stores only sums."


@dataclass(frozen=True, kw_only=True)
class ReportData:
    count: int


class HandlingTwice(Impersonal):
    @event_handler("campaign", "conversation_logged")
    def count_reports(self, session: Session, events: list[Event[ReportData]]) -> None: ...

    @event_handler("campaign", "conversation_logged")
    def thank_reporters(self, session: Session, events: list[Event[ReportData]]) -> None: ...


def faults_of(service_cls: type[Service]) -> list[str]:
    with pytest.raises(ConfigError, match="training cannot start") as raised:
        check_requirements(service_cls)
    return str(raised.value).splitlines()[1:]


@pytest.mark.parametrize(
    "remedy", ["TokenRevocations", "UnitHandlers", "PersonExports", "no_erasure_reason"]
)
def test_refusal_names_everything_that_is_missing(remedy: str) -> None:
    assert remedy in " ".join(faults_of(Bare))


def test_export_and_erasure_must_be_defined_or_explained() -> None:
    erasure_fault, export_fault = faults_of(Undeclared)
    assert "`no_erasure_reason`" in erasure_fault
    assert "`no_export_reason`" in export_fault
    check_requirements(Impersonal)


def test_second_handler_for_an_event_is_refused_with_their_names() -> None:
    [fault] = faults_of(HandlingTwice)
    assert "campaign.conversation_logged.v1" in fault
    assert "`count_reports` and `thank_reporters`" in fault


def test_subscription_of_a_test_refuses_a_second_handler_too(tmp_path: Path) -> None:
    with (
        closing(Database(f"sqlite:///{tmp_path}/training.db", "training")) as database,
        pytest.raises(AssertionError, match=r"campaign\.conversation_logged\.v1"),
    ):
        subscription_of(HandlingTwice(), database)
