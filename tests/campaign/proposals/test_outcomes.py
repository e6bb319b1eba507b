"""The outcomes that officers give proposals, and the link to consultations."""

from dataclasses import replace
from datetime import timedelta
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, Invalid
from infra.database import Database
from infra.domain.organisation.units import UnitMergeData, load_tree
from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.consultations import drafts, use_cases
from services.campaign.consultations.models import Consultation
from services.campaign.consultations.schemas import ConsultationRequest, OpenConsultationRequest
from services.campaign.members.unit_merges import hand_over
from services.campaign.proposals import outcomes, queries, schemas, submissions, upkeep
from services.campaign.proposals.authors import erase_authors
from tests.campaign.factories.organisation import ANNA
from tests.campaign.factories.outbox import published_data
from tests.campaign.factories.proposals import (
    CIPHER,
    listed_proposals,
    officer,
    own_proposals,
    propose,
    propose_at_door,
)
from tests.support.concurrency import run_overlapping


def answer(session: Session, *ids: UUID, by: str = "1280", is_declined: bool = False) -> int:
    request = schemas.ProposalAnswerRequest(ids=[*ids], text="Därför.", is_declined=is_declined)
    return outcomes.answer_proposals(session, load_tree(session), officer(by), request)


def pass_up(session: Session, *ids: UUID, to: str, by: str = "1280") -> None:
    request = schemas.ProposalPassRequest(ids=[*ids], to_unit=to)
    outcomes.pass_proposals(session, load_tree(session), officer(by), request)


def join(session: Session, *ids: UUID, to: UUID | None, by: str = "1280") -> None:
    request = schemas.ProposalJoinRequest(ids=[*ids], original_id=to)
    outcomes.join_proposals(session, load_tree(session), officer(by), request)


def new_draft(session: Session, unit: str = "1280") -> Consultation:
    request = ConsultationRequest(unit=unit, question="Vad ska vi driva?")
    use_cases.plan_consultation(session, load_tree(session), request)
    return session.get_one(Consultation, request.id)


def include(session: Session, draft: Consultation, *ids: UUID, text: str | None = None) -> None:
    request = schemas.ProposalInclusionRequest(ids=[*ids], consultation_id=draft.id, text=text)
    outcomes.include_proposals(session, load_tree(session), officer(draft.unit), request)


def open_and_announce(session: Session, draft: Consultation) -> None:
    for text in ("Ett.", "Två."):
        drafts.add_statement(session, draft, text)
    term = OpenConsultationRequest(opens_at=clock.now(), closes_at=clock.now() + timedelta(days=1))
    use_cases.open_draft(session, load_tree(session), draft, term)
    for _ in range(2):
        outcomes.announce_opened(session)


def alerted(session: Session) -> list[list[str]]:
    return [request["to_ids"] for request in published_data(session, "mail_requested")]


@pytest.mark.parametrize(("is_declined", "status"), [(False, "answered"), (True, "declined")])
def test_answer_is_final_and_announced_once(
    session: Session, is_declined: bool, status: str
) -> None:
    written = propose(session)
    heard = propose_at_door(session)

    assert [answer(session, written, heard, is_declined=is_declined) for _ in range(2)] == [2, 2]

    assert [(proposal.status, proposal.answer) for proposal in own_proposals(session)] == [
        (status, "Därför.")
    ]
    assert listed_proposals(session) == []
    assert len(listed_proposals(session, view="handled")) == 2
    assert alerted(session) == [[str(written)]]
    assert len(published_data(session, "proposal_answered")) == 2
    with pytest.raises(Conflict):
        answer(session, written, is_declined=not is_declined)
    with pytest.raises(Conflict):
        pass_up(session, written, to="SE")


def test_one_bad_id_refuses_the_whole_request(session: Session) -> None:
    ours = propose_at_door(session)
    theirs = propose_at_door(session, unit="1281")
    with pytest.raises(Forbidden):
        answer(session, ours, theirs)
    with pytest.raises(Invalid):
        answer(session, ours, uuid4())
    assert len(listed_proposals(session)) == 1


def test_unit_above_gives_the_outcome_of_a_passed_proposal(session: Session) -> None:
    proposal_id = propose(session)
    for unit in ("1281", "1280-rosengard"):
        with pytest.raises(Invalid):
            pass_up(session, proposal_id, to=unit)

    for _ in range(2):
        pass_up(session, proposal_id, to="skane")

    assert listed_proposals(session) == []
    assert len(listed_proposals(session, "skane")) == 1
    assert len(alerted(session)) == 1
    assert published_data(session, "proposal_answered") == []
    with pytest.raises(Forbidden):
        answer(session, proposal_id)
    with pytest.raises(Forbidden):
        pass_up(session, proposal_id, to="SE")
    answer(session, proposal_id, by="skane")
    assert [proposal.status for proposal in listed_proposals(session, view="handled")] == [
        "answered"
    ]


def test_joined_duplicates_count_as_one_and_share_the_outcome(session: Session) -> None:
    first = propose_at_door(session)
    second = propose(session)
    third = propose_at_door(session)
    join(session, third, to=second)
    join(session, second, to=first)

    [original] = listed_proposals(session)
    assert {duplicate.id for duplicate in original.duplicates} == {second, third}
    assert queries.summarise_inboxes(session, ["1280", "SE"])["1280"].count == 1
    join(session, third, to=None)
    assert answer(session, first) == 2
    assert [proposal.id for proposal in listed_proposals(session)] == [third]
    assert own_proposals(session)[0].status == "answered"


def test_duplicate_returns_when_its_original_is_deleted(session: Session, tree: Tree) -> None:
    original = propose_at_door(session)
    duplicate = propose(session)
    join(session, duplicate, to=original)
    outcomes.delete_proposals(session, tree, officer(), [original])
    assert [proposal.id for proposal in listed_proposals(session)] == [duplicate]


def test_branch_sees_no_other_branchs_duplicate_and_no_draft_above(session: Session) -> None:
    ours = propose_at_door(session)
    theirs = propose_at_door(session, "Deras.", "1281")
    with pytest.raises(Invalid):
        join(session, theirs, to=ours, by="skane")
    pass_up(session, ours, theirs, to="skane", by="skane")
    join(session, theirs, to=ours, by="skane")
    include(session, new_draft(session, "skane"), ours, text="Utkast.")

    [seen] = listed_proposals(session, view="handled")
    assert seen.status == "included"
    assert seen.duplicates == []
    assert seen.wording is None
    assert {proposal.wording for proposal in listed_proposals(session, "skane")} == {"Utkast."}


def test_included_proposals_become_statements_with_their_origin(session: Session) -> None:
    heard = propose_at_door(session)
    written = propose(session)
    duplicate = propose_at_door(session, "Samma sak.")
    join(session, duplicate, to=heard)
    with pytest.raises(Invalid):
        include(session, new_draft(session, "skane"), heard)
    draft = new_draft(session)

    for _ in range(2):
        include(session, draft, heard, written)

    assert [
        (statement.text, statement.origin, statement.origin_unit) for statement in draft.statements
    ] == [
        ("Senare bussar.", "doors", "1280"),
        ("Mindre klasser.", "member", None),
    ]
    assert {proposal.status for proposal in listed_proposals(session)} == {"included"}
    with pytest.raises(Conflict):
        submissions.delete_own(session, CIPHER, ANNA, written)


def test_author_sees_both_wordings_and_is_mailed_when_it_opens(session: Session) -> None:
    proposal_id = propose(session)
    draft = new_draft(session)
    include(session, draft, proposal_id, text="Högst 24 elever.")
    outcomes.announce_opened(session)
    assert own_proposals(session)[0].wording is None
    assert alerted(session) == []

    open_and_announce(session, draft)

    [seen] = own_proposals(session)
    assert seen.text == "Mindre klasser."
    assert seen.wording == "Högst 24 elever."
    assert seen.consultation_id == draft.id
    assert alerted(session) == [[str(proposal_id)]]


def test_proposal_waits_again_when_its_statement_is_removed(session: Session) -> None:
    proposal_id = propose(session)
    draft = new_draft(session)
    include(session, draft, proposal_id)
    drafts.remove_statement(draft, draft.statements[0].id)
    assert [proposal.status for proposal in listed_proposals(session)] == ["waiting"]


def test_equal_proposals_share_a_statement_and_are_owed_until_it_opens(session: Session) -> None:
    draft = new_draft(session)
    include(session, draft, propose_at_door(session), propose_at_door(session))
    assert len(draft.statements) == 1
    assert listed_proposals(session, view="handled") == []
    assert queries.summarise_inboxes(session, ["1280"])["1280"].count == 2

    open_and_announce(session, draft)

    assert queries.summarise_inboxes(session, ["1280"]) == {}
    with pytest.raises(Conflict):
        include(session, draft, propose_at_door(session))


def test_untouched_draft_is_deleted_and_returns_its_proposals(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    start = clock.now()
    draft = new_draft(session)
    _ = new_draft(session)
    opened = new_draft(session)
    include(session, opened, propose_at_door(session))
    open_and_announce(session, opened)

    def count_deleted(days: int) -> int:
        monkeypatch.setattr(clock, "now", lambda: start + timedelta(days=days))
        return sum(upkeep.delete_abandoned_draft(session) for _ in range(3))

    assert count_deleted(179) == 0
    include(session, draft, propose(session))
    assert [count_deleted(days) for days in (181, 359, 360)] == [1, 0, 1]
    assert [proposal.status for proposal in listed_proposals(session)] == ["waiting"]


def test_proposal_from_withdrawn_consultation_is_counted_once(session: Session) -> None:
    proposal_id = propose(session)
    draft = new_draft(session)
    include(session, draft, proposal_id)
    open_and_announce(session, draft)

    upkeep.release_proposals(session, draft)
    assert [(proposal.status, proposal.handled_on) for proposal in own_proposals(session)] == [
        ("waiting", None)
    ]
    answer(session, proposal_id)

    assert len(alerted(session)) == 2
    assert len(published_data(session, "proposal_answered")) == 1


def test_merged_unit_hands_over_its_proposals_also_from_drafts(session: Session) -> None:
    propose_at_door(session, unit="1281")
    include(session, new_draft(session, "1281"), propose_at_door(session, unit="1281"))
    hand_over(session, UnitMergeData(code="1281", into="1280", merged_on=clock.today()))
    assert [proposal.unit for proposal in listed_proposals(session)] == ["1280"] * 2


def test_unit_above_gets_the_proposals_of_a_closed_unit(session: Session, tree: Tree) -> None:
    ours = propose_at_door(session)
    waiting = propose_at_door(session, unit="1281")
    drafted = propose_at_door(session, unit="1281")
    include(session, new_draft(session, "1281"), drafted)

    without_1281 = Tree(replace(node, open=node.code != "1281") for node in tree)
    upkeep.pass_up_from_closed_units(session, without_1281)

    assert {proposal.id for proposal in listed_proposals(session, "skane")} == {waiting, drafted}
    assert [proposal.id for proposal in listed_proposals(session)] == [ours]


def test_proposal_cannot_be_included_while_it_is_passed_up(postgresql: Database) -> None:
    with postgresql.transaction() as session:
        proposal_id = propose(session)
        draft_id = new_draft(session).id

    late = run_overlapping(
        postgresql,
        lambda one: pass_up(one, proposal_id, to="skane"),
        lambda two: include(two, two.get_one(Consultation, draft_id), proposal_id),
    )

    assert isinstance(late.exception(), Forbidden)
    with postgresql.transaction() as session:
        assert session.get_one(Consultation, draft_id).statements == []
        assert [(proposal.status, proposal.to_unit) for proposal in own_proposals(session)] == [
            ("waiting", "skane")
        ]
        erase_authors(session, CIPHER, [ANNA])
        upkeep.pass_up_from_closed_units(session, load_tree(session))
        assert own_proposals(session) == []
        assert len(listed_proposals(session, "skane")) == 1


def test_officer_chooses_the_topic_that_a_volunteer_left_out(session: Session) -> None:
    tree = load_tree(session)
    heard = schemas.DoorProposalRequest(unit="1280", text="Fler lärare.")
    proposal = submissions.receive_from_doors(session, tree, heard).value
    request = schemas.ProposalTopicRequest(ids=[proposal.id], topic="skola")
    with pytest.raises(Forbidden):
        outcomes.classify_proposals(session, tree, officer("1281"), request)
    with pytest.raises(Invalid):
        outcomes.classify_proposals(session, tree, officer("1280"), replace(request, topic="x"))

    outcomes.classify_proposals(session, tree, officer("1280"), request)

    replayed = submissions.receive_from_doors(session, tree, heard)
    assert not replayed.is_new
    assert [listed_proposal.topic for listed_proposal in listed_proposals(session)] == ["skola"]


def test_duplicate_stays_joined_when_it_gets_a_topic(session: Session) -> None:
    original = propose(session)
    duplicate = propose_at_door(session)
    join(session, duplicate, to=original)
    request = schemas.ProposalTopicRequest(ids=[duplicate], topic="skola")

    outcomes.classify_proposals(session, load_tree(session), officer("1280"), request)

    assert [proposal.id for proposal in listed_proposals(session)] == [original]


def test_proposals_that_are_included_with_one_text_share_a_statement(session: Session) -> None:
    draft = new_draft(session)

    include(session, draft, propose(session), propose_at_door(session), text="Fler bussar.")

    [statement] = draft.statements
    statement_ids = [proposal.statement_id for proposal in listed_proposals(session)]
    assert statement_ids == [statement.id, statement.id]
