"""Tests that only a unit's two named contacts can read its harassment reports."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from typing import Literal
from uuid import uuid4

import pytest

from infra import clock
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.errors import Conflict, Invalid
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.privacy.erasure import erase_member
from services.membership.privacy.harassment import (
    alert_recipients,
    list_contacts,
)
from services.membership.register.memberships import RejoinRequest, rejoin_member
from services.membership.roles.report_recipients import (
    HarassmentContacts,
    HarassmentReport,
    close_reports,
    reopen_reports,
)
from tests.membership.concurrency import locked
from tests.membership.factories.harassment import ALL, name, readable, report, report_request
from tests.membership.factories.members import leave, published_events, seed_member


def test_only_original_recipients_can_read_report(database: Database, vault: Vault) -> None:
    one, other, third = (seed_member(database, vault) for _ in range(3))
    name(database, "SE", one, other)
    request = report_request()

    assert [report(database, vault, request) for _ in "12"] == [True, False]
    with pytest.raises(Conflict):
        report(database, vault, replace(request, text="Något annat."))
    name(database, "SE", third, other)

    assert readable(database, one) == readable(database, other) == [request.id]
    assert readable(database, third) == []


def test_recipients_are_alerted_once_at_nine(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    name(database, "SE", seed_member(database, vault), seed_member(database, vault))
    nine = datetime(2030, 3, 31, 9, tzinfo=clock.TIME_ZONE).astimezone(UTC)
    before, counts = len(published_events(database)), []
    for hours in (23, 1):
        monkeypatch.setattr(clock, "now", lambda hours=hours: nine - timedelta(hours=hours))
        report(database, vault, report_request())

    for seconds in (-1, 0, 60):
        with database.transaction() as session:
            alert_recipients(session, nine + timedelta(seconds=seconds))
        counts.append(len(published_events(database)) - before)

    assert counts == [0, 2, 2]


@pytest.mark.parametrize(("closure", "remaining"), [("reset", None), ("address", "address")])
def test_two_reset_recipients_agree_only_from_unchanged_addresses(
    database: Database, vault: Vault, closure: Literal["reset", "address"], remaining: str | None
) -> None:
    one, other = seed_member(database, vault), seed_member(database, vault)
    name(database, "SE", one, other)
    report(database, vault, request := report_request())

    with database.transaction() as session:
        for each in (one, other):
            close_reports(session, each, closure)
            close_reports(session, each, "reset")
        reopen_reports(session, one, agreed_by=other)

        stored = session.get_one(HarassmentReport, request.id)
        assert (stored.closure_of(one), stored.closure_of(other)) == (remaining, closure)


def test_former_member_cannot_read_or_receive_reports(database: Database, vault: Vault) -> None:
    one, other = seed_member(database, vault), seed_member(database, vault)
    name(database, "skane", one, other)
    report(database, vault, report_request("skane"))

    leave(database, one, date(2024, 9, 1))

    assert readable(database, one) == []
    with pytest.raises(Invalid) as refused:
        report(database, vault, report_request("skane"))
    assert set(refused.value.errors) == {"unit"}


def test_report_to_unit_without_contacts_is_rejected(database: Database, vault: Vault) -> None:
    for unit in ("SE", "nowhere"):
        with pytest.raises(Invalid) as refused:
            report(database, vault, report_request(unit))
        assert set(refused.value.errors) == {"unit"}


def test_contacts_with_invalid_unit_or_member_are_rejected(
    database: Database, vault: Vault
) -> None:
    one, other = seed_member(database, vault), seed_member(database, vault)

    for unit, members, field in (("1280", (one, other), "unit"), ("SE", (one, uuid4()), "members")):
        with pytest.raises(Invalid) as refused:
            name(database, unit, *members)
        assert set(refused.value.errors) == {field}


def test_unit_is_not_listed_after_its_contact_leaves(database: Database, vault: Vault) -> None:
    one, other, third = (seed_member(database, vault) for _ in range(3))
    name(database, "skane", one, other)
    name(database, "SE", third, other)
    leave(database, one, date(2024, 9, 1))

    with database.read_only() as session:
        assert [each.unit for each in list_contacts(session, ALL).items] == ["SE"]


@pytest.mark.parametrize("then", ["rejoin", "erase"])
def test_contact_who_leaves_permanently_loses_access_to_reports(
    database: Database, vault: Vault, then: str
) -> None:
    one, other = seed_member(database, vault), seed_member(database, vault)
    name(database, "SE", one, other)
    request = report_request()
    report(database, vault, request)
    leave(database, one, date(2024, 9, 1))

    with database.transaction() as session:
        if then == "erase":
            erase_member(session, vault, locked(session, Member, one), lambda _: True)
        else:
            rejoin = RejoinRequest(unit="1280", joined_on=date(2025, 1, 1), source="digital")
            rejoin_member(session, load_tree(session), locked(session, Member, one), rejoin)

    assert (readable(database, one), readable(database, other)) == ([], [request.id])
    with database.read_only() as session:
        assert session.get(HarassmentContacts, "SE") is None
        assert session.get_one(HarassmentReport, request.id).members == [other]
