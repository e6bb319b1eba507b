"""Tests that the lists and their counts agree, on both databases."""

import pytest

from infra.database import Database
from infra.domain.organisation.units import load_tree
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.roles.willingness import (
    WillingnessRequest,
    WillingQuery,
    list_willing,
    set_consent,
)
from services.membership.welcome.mentorship_lists import count_mentees
from services.membership.welcome.task_counts import count_lists
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import (
    CONSENT,
    create_mentorship,
    mentorship_request,
    seed_mentor,
)
from tests.membership.factories.members import seed_member

pytestmark = pytest.mark.slow


def test_counts_agree_with_pages(any_database: Database, vault: Vault) -> None:
    mentor = seed_mentor(any_database, vault)
    mentee = seed_member(any_database, vault)
    create_mentorship(any_database, mentorship_request(mentor, mentee))
    consent = WillingnessRequest(tasks=True, offices=False, consent_at=CONSENT)
    with any_database.transaction() as session:
        for member_id in (mentor, mentee):
            set_consent(session, locked(session, Member, member_id), consent)

    with any_database.read_only() as session:
        tree = load_tree(session)
        first = list_willing(session, tree, WillingQuery(unit="skane", tasks=True, limit=1))
        rest = list_willing(session, tree, WillingQuery(unit="skane", cursor=first.next))
        counts = count_lists(session, tree, "skane")
        mentees = count_mentees(session, tree, "skane", {mentor})

    held = {
        willing_member.member_id: willing_member.held_roles
        for willing_member in (*first.items, *rest.items)
    }
    assert held == {mentor: 1, mentee: 0}
    assert mentees == {mentor: 1}
    assert counts.willing == 2
    assert counts.candidates == 0
    assert counts.mentorships == 1
