"""Receiving proposals, keeping their authors secret, and deleting them."""

from dataclasses import replace
from datetime import timedelta
from unittest.mock import Mock
from uuid import UUID, uuid4

import pytest
from cryptography.fernet import Fernet
from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, Invalid, NotFound, TooManyRequests, Unavailable
from infra.core.ids import new_id
from infra.domain.takedowns import REMOVED
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree
from infra.security.encryption import Cipher
from services.campaign.hosting.led_activities.use_cases import get_accepted
from services.campaign.known_members import CurrentMember
from services.campaign.member_merges import MergeOrErasure
from services.campaign.members.merges import merge_members
from services.campaign.proposals import retention, submissions
from services.campaign.proposals.authors import (
    NOBODY,
    erase_authors,
    find_authors,
    read_author,
    rotate_authors,
)
from services.campaign.proposals.models import Proposal
from services.campaign.proposals.queries import list_proposals
from services.campaign.proposals.schemas import ProposalRequest, ProposalsQuery
from services.campaign.proposals.upkeep import take_down_statements
from services.campaign.service import CampaignService
from tests.campaign.factories.activities import make_activity
from tests.campaign.factories.consultations import make_statements
from tests.campaign.factories.organisation import ANNA, BO, CONFIRMED_AT
from tests.campaign.factories.outbox import published_data
from tests.campaign.factories.proposals import (
    CIPHER,
    listed_proposals,
    own_proposals,
    propose,
    propose_at_door,
)
from tests.support.process import DATA_KEY

REQUEST = ProposalRequest(retry_id=new_id(), topic="skola", text="Mindre klasser.")


def submit(session: Session, tree: Tree, member_id: UUID, request: ProposalRequest) -> bool:
    member = CurrentMember(member_id, "1280", CONFIRMED_AT)
    return submissions.receive_from_member(session, tree, CIPHER, member, request).is_new


def test_proposal_shows_only_branch_and_week(session: Session) -> None:
    propose(session)

    [proposal] = listed_proposals(session)
    assert proposal.unit == "1280"
    assert proposal.source == "member"
    assert proposal.week.weekday() == 0
    assert 0 <= (clock.today() - proposal.week).days < 7
    assert published_data(session, "proposal_received") == [{"unit": "1280", "source": "member"}]


def test_stored_row_has_no_author_and_no_time(session: Session, tree: Tree) -> None:
    submit(session, tree, ANNA, REQUEST)

    row = session.execute(select(Proposal.__table__)).one()
    assert ANNA.hex not in str(row).replace("-", "")
    assert row.id.version == 5
    assert Fernet(DATA_KEY).extract_timestamp(row.author) == 0


def test_stored_rows_do_not_show_a_shared_or_an_erased_author(session: Session) -> None:
    for author in (ANNA, ANNA, BO, BO):
        propose(session, author=author)
    erase_authors(session, CIPHER, [BO])
    rotate_authors(session, Cipher([Fernet.generate_key().decode(), DATA_KEY]))

    for column in (Proposal.author, Proposal.author_index):
        values = set(session.scalars(select(column)))
        assert len(values) == 4
        assert len({len(stored_value) for stored_value in values}) == 1


def test_member_finds_proposals_from_earlier_weeks(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    first, deleted, third = (propose(session) for _ in range(3))
    submissions.delete_own(session, CIPHER, ANNA, deleted)
    later = clock.now() + timedelta(weeks=30)
    monkeypatch.setattr(clock, "now", lambda: later)

    ids = {first, third, propose(session)}
    assert {proposal.id for proposal in own_proposals(session)} == ids


def test_inbox_can_be_limited_to_a_topic(session: Session, tree: Tree) -> None:
    propose_at_door(session)
    asked = (ProposalsQuery(unit="1280", topic=topic) for topic in ("skola", "vård"))
    assert [len(list_proposals(session, tree, query).items) for query in asked] == [1, 0]


def test_only_the_author_can_repeat_a_request(session: Session, tree: Tree) -> None:
    assert [submit(session, tree, ANNA, REQUEST) for _ in range(2)] == [True, False]
    for member_id, request in ((BO, REQUEST), (ANNA, replace(REQUEST, text="Annat."))):
        with pytest.raises(Conflict):
            submit(session, tree, member_id, request)
    assert len(published_data(session, "proposal_received")) == 1


def test_unconfirmed_member_and_unknown_topic_are_refused(session: Session, tree: Tree) -> None:
    unconfirmed = CurrentMember(ANNA, "1280", None)
    with pytest.raises(Forbidden):
        submissions.receive_from_member(session, tree, CIPHER, unconfirmed, REQUEST)
    with pytest.raises(Invalid):
        submit(session, tree, ANNA, replace(REQUEST, topic="okänt"))


def test_weekly_limit_is_each_members_own(session: Session, tree: Tree) -> None:
    for _ in range(9):
        propose(session)
    assert [submit(session, tree, ANNA, REQUEST) for _ in range(2)] == [True, False]
    with pytest.raises(Conflict):
        propose(session)

    propose(session, author=BO)
    propose_at_door(session)
    assert len(listed_proposals(session)) == 12


def test_meeting_takes_proposals_once_it_has_begun(session: Session, tree: Tree) -> None:
    start = clock.now() + timedelta(hours=1)
    meeting = make_activity(session, starts_at=start, ends_at=start + timedelta(hours=1))
    with pytest.raises(Conflict):
        submissions.receive_from_meeting(session, tree, meeting, REQUEST)

    meeting.starts_at = clock.now()
    submissions.receive_from_meeting(session, tree, meeting, REQUEST)
    meeting.board_only = True
    submissions.receive_from_meeting(session, tree, meeting, replace(REQUEST, retry_id=uuid4()))
    assert {proposal.meeting_on for proposal in listed_proposals(session)} == {
        meeting.held_on,
        None,
    }

    meeting.leader_id = ANNA
    meeting.leader_answer = "asked"
    with pytest.raises(NotFound):
        get_accepted(session, ANNA, meeting.id)


def test_only_the_author_reads_and_deletes_a_proposal_as_their_own(session: Session) -> None:
    proposal_id = propose(session)
    assert len(own_proposals(session)) == 1
    assert own_proposals(session, BO) == []
    with pytest.raises(NotFound):
        submissions.delete_own(session, CIPHER, BO, proposal_id)

    submissions.delete_own(session, CIPHER, ANNA, proposal_id)
    assert listed_proposals(session) == []


@pytest.mark.parametrize("steps", [("erase", "merge"), ("merge", "erase")])
def test_erasure_removes_only_the_author(
    session: Session, service: CampaignService, steps: tuple[str, str]
) -> None:
    service.settings.secrets.data_keys = [DATA_KEY]
    ids = [propose(session), propose(session, author=BO)]
    before = listed_proposals(session)

    for step in steps:
        if step == "erase":
            service.forget_members(session, [Mock(data=Mock(member_id=BO))])
        else:
            service.merge_members(
                session, [Mock(data=Mock(member_id=ANNA, into_id=BO, revision=0))]
            )

    assert {read_author(CIPHER, author) for author in session.scalars(select(Proposal.author))} == {
        NOBODY
    }
    assert own_proposals(session) == []
    assert own_proposals(session, BO) == []
    assert listed_proposals(session) == before
    assert find_authors(session, CIPHER, ids) == {}


def test_merge_hands_over_proposals_only_when_it_is_final(session: Session) -> None:
    ids = [propose(session)]
    merge_members(session, ANNA, BO)
    assert own_proposals(session, BO) == []
    assert find_authors(session, CIPHER, ids) == {}

    merged_on = clock.today() - RETENTION.merged_duplicates - timedelta(days=1)
    session.execute(update(MergeOrErasure).values(merged_on=merged_on))
    assert len(own_proposals(session, BO)) == 1
    assert find_authors(session, CIPHER, ids) == {str(ids[0]): BO}


def test_authors_survive_a_key_rotation(session: Session) -> None:
    ids = [propose(session), propose_at_door(session)]
    key = Fernet.generate_key().decode()
    new = Cipher([key])
    both = Cipher([key, DATA_KEY])
    assert len(own_proposals(session, cipher=both)) == 1
    with pytest.raises(Unavailable):
        rotate_authors(session, new)

    assert [rotate_authors(session, both) for _ in range(2)] == [1, 0]
    assert len(own_proposals(session, cipher=new)) == 1
    assert own_proposals(session) == []
    assert find_authors(session, new, ids) == {str(ids[0]): ANNA}


def test_proposals_expire(session: Session) -> None:
    old = propose(session)
    kept = propose_at_door(session)
    session.get_one(Proposal, old).week = clock.today() - RETENTION.proposals - timedelta(days=1)
    session.get_one(Proposal, kept).original_id = old

    retention.delete_expired(session)

    assert [proposal.id for proposal in listed_proposals(session)] == [kept]


def test_statement_expires_with_its_proposal(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    copy, written = make_statements(session, 2, opens_at=None, closes_at=None).statements
    copy.origin = "member"
    retention.delete_expired(session)
    assert copy.text != REMOVED
    later = clock.now() + RETENTION.proposals + timedelta(days=1)
    monkeypatch.setattr(clock, "now", lambda: later)
    retention.delete_expired(session)
    assert copy.text == REMOVED
    assert written.text == "Påstående 1"


def test_statement_is_taken_down_with_its_proposals(session: Session) -> None:
    statements = make_statements(session, 1, opens_at=None, closes_at=None).statements
    session.get_one(Proposal, propose(session)).statement_id = statements[0].id
    propose(session, statements[0].text)
    propose(session, "Kvar.")
    take_down_statements(session, "1280", statements)
    assert sorted(proposal.text for proposal in own_proposals(session)) == [
        REMOVED,
        REMOVED,
        "Kvar.",
    ]


def test_sending_and_deleting_is_limited_but_deleting_is_not(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(submissions, "MAX_DAILY_OWN_ACTIONS", 1)
    for proposal_id in (propose(session), propose(session)):
        submissions.delete_own(session, CIPHER, ANNA, proposal_id)

    with pytest.raises(TooManyRequests):
        propose(session)
