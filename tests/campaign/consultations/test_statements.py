"""Drafts, ballots and board answers of consultations with statements."""

from collections.abc import Callable
from dataclasses import replace
from datetime import date, timedelta
from typing import Any
from uuid import uuid4

import pytest
from cryptography.fernet import Fernet
from sqlalchemy import select, text
from sqlalchemy.orm import Session

from infra.contracts.weeks import Group
from infra.core.errors import Conflict, Invalid
from infra.database import Database
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.security.encryption import Cipher
from services.campaign.consultations import board_answers, drafts
from services.campaign.consultations.ballots import BallotBox, rotate_sums, statement_sums
from services.campaign.consultations.lists import list_consultations, list_own_questions
from services.campaign.consultations.models import Consultation
from services.campaign.consultations.results import results_table, show_results
from services.campaign.consultations.schedule import close_early, open_or_close_one
from services.campaign.consultations.schemas import (
    ConsultationsQuery,
    OpenConsultationRequest,
    StatementAnswer,
)
from services.campaign.consultations.use_cases import open_draft
from services.campaign.known_members import CurrentMember
from tests.campaign.factories.consultations import (
    CIPHER,
    HOUR,
    NOW,
    add_two_districts,
    ballot_of,
    make_ballot,
    make_consultation,
    make_statements,
    next_member,
)
from tests.support.concurrency import run_overlapping
from tests.support.process import DATA_KEY

pytestmark = [
    pytest.mark.frozen(now=NOW),
    pytest.mark.sample.with_args(add_two_districts),
    pytest.mark.slow,
]

TIMES = OpenConsultationRequest(opens_at=NOW, closes_at=NOW + HOUR)
PERIOD = timedelta(days=PROGRAMME.board_answer_days)
Ballot = list[StatementAnswer]


def make_draft(session: Session, size: int, **changes: Any) -> Consultation:
    return make_statements(session, size, opens_at=None, closes_at=None, **changes)


def listed(session: Session, tree: Tree, unit: str, **filters: Any) -> list[Consultation]:
    return list(list_consultations(session, tree, ConsultationsQuery(unit=unit, **filters)).items)


def own_questions(session: Session, tree: Tree) -> list[Any]:
    return list_own_questions(session, tree, CurrentMember(next_member(), "0001", NOW - 9 * HOUR))


def closed(session: Session, tree: Tree, **changes: Any) -> Consultation:
    consultation = make_statements(session, **changes)
    close_early(session, tree, CIPHER, consultation)
    return consultation


def test_draft_opens_with_three_statements_which_are_then_fixed(
    session: Session, tree: Tree
) -> None:
    draft = make_draft(session, 3)
    first, second, third = draft.statements
    drafts.remove_statement(draft, first.id)
    with pytest.raises(Invalid, match="fewer than 3"):
        open_draft(session, tree, draft, TIMES)
    drafts.reword_statement(draft, second.id, "Fler bussar.")
    drafts.add_statement(session, draft, "Fler tåg.", origin="doors", origin_unit="0001")
    for _ in range(2):
        open_draft(session, tree, draft, TIMES)

    (question,) = own_questions(session, tree)
    assert [statement.text for statement in question.statements] == [
        "Fler bussar.",
        third.text,
        "Fler tåg.",
    ]
    assert question.statements[2].origin_unit_name == "0001"
    assert question.min_answers == 3
    for change in (
        lambda: drafts.add_statement(session, draft, "För sent."),
        lambda: drafts.reword_statement(draft, second.id, "För sent."),
        lambda: drafts.remove_statement(draft, second.id),
        lambda: open_draft(session, tree, draft, replace(TIMES, closes_at=NOW + 2 * HOUR)),
    ):
        with pytest.raises(Conflict, match="Only a draft"):
            change()


def test_opening_can_be_repeated_after_an_early_close(session: Session, tree: Tree) -> None:
    draft = make_draft(session, 3)
    open_draft(session, tree, draft, TIMES)
    close_early(session, tree, CIPHER, draft)

    open_draft(session, tree, draft, TIMES)

    assert draft.status == "closed"


def test_draft_refuses_a_repeated_text_and_a_41st_statement(session: Session) -> None:
    draft = make_draft(session, 39)
    with pytest.raises(Invalid, match="already has"):
        drafts.add_statement(session, draft, draft.statements[0].text)
    drafts.add_statement(session, draft, "Det sista.")
    with pytest.raises(Invalid, match="Remove one"):
        drafts.add_statement(session, draft, "Ett för mycket.")


def test_draft_never_opens_by_itself_and_is_hidden_from_those_below(
    session: Session, tree: Tree
) -> None:
    draft = make_draft(session, 3, unit="norr")

    assert not open_or_close_one(session, tree, CIPHER)
    assert listed(session, tree, "SE") == listed(session, tree, "norr", status="draft") == [draft]
    assert listed(session, tree, "0001") == listed(session, tree, "norr", status="closed") == []
    assert draft.concerns(tree, "0001") is False
    assert own_questions(session, tree) == []
    with pytest.raises(Conflict, match="is draft"):
        make_ballot(session, draft, ballot_of(draft, "aaa"))


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"statements": ["A", "B", "C"]}, "statements"),
        ({"options": None}, "statements"),
        ({"opens_at": None, "closes_at": None}, "opens_at"),
        ({"options": None, "statements": ["A", "B", "C"], "closes_at": None}, "closes_at"),
    ],
)
def test_consultation_needs_one_form_and_both_times(
    session: Session, changes: dict[str, Any], field: str
) -> None:
    with pytest.raises(Invalid) as refusal:
        make_consultation(session, **changes)
    assert list(refusal.value.errors) == [field]


@pytest.mark.parametrize(
    ("spoil", "message"),
    [
        (lambda ballot: ballot[:6], "at least 7"),
        (lambda ballot: [*ballot, ballot[0]], "repeated"),
        (lambda ballot: [*ballot, replace(ballot[0], statement_id=uuid4())], "unknown"),
    ],
)
def test_bad_ballot_is_refused_whole_and_can_be_corrected(
    session: Session, spoil: Callable[[Ballot], Ballot], message: str
) -> None:
    consultation = make_statements(session)
    member_id = next_member()
    ballot = ballot_of(consultation, "adpaaaa.")
    with pytest.raises(Invalid, match=message):
        make_ballot(session, consultation, spoil(ballot), member_id)
    make_ballot(session, consultation, ballot, member_id)
    with pytest.raises(Conflict, match="already answered"):
        make_ballot(session, consultation, ballot, member_id)

    total = statement_sums(session, CIPHER, consultation).total()
    assert total.people == 1
    assert total.agreed == [1, 0, 0, 1, 1, 1, 1, 0]
    assert total.disagreed[1] == 1
    assert total.passed[2] == 1
    assert total.answered(7) == 0


def test_result_appears_at_the_closing_time_and_the_sums_are_deleted(
    session: Session, tree: Tree, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation = make_statements(session, 3)
    for unit in ("0001",) * 5 + ("0003",):
        make_ballot(session, consultation, ballot_of(consultation, "adp"), next_member(unit))
    before = show_results(session, tree, consultation)
    monkeypatch.setattr(clock, "now", lambda: NOW + HOUR)
    with pytest.raises(Conflict, match="is closed"):
        make_ballot(session, consultation, ballot_of(consultation, "aaa"))
    assert open_or_close_one(session, tree, CIPHER)

    after = show_results(session, tree, consultation)
    assert before.answers == 6
    assert before.statement_result is None
    assert results_table(before)[1:] == []
    assert after.unit == "SE"
    assert after.answers == 6
    assert results_table(after)[1] == (consultation.statements[0].text, 100, 0, 0, None, None)
    assert own_questions(session, tree)[0].statement_result == after.statement_result
    for table in ("consultation_ballot_box", "consultation_respondent"):
        assert session.execute(text(f"SELECT * FROM {table}")).all() == []


def test_database_without_the_key_is_the_same_whatever_members_answered(session: Session) -> None:
    def stolen(letters: str) -> dict[str, list[Any]]:
        """Return every row after three ballots, with the ciphertext replaced by its length."""
        with session.begin_nested() as savepoint:
            for member_id in members:
                make_ballot(session, consultation, ballot_of(consultation, letters), member_id)
            names = session.scalars(text("SELECT name FROM sqlite_master WHERE type = 'table'"))
            rows = {name: session.execute(text(f"SELECT * FROM {name}")).all() for name in [*names]}
            ((*box, sums),) = rows["consultation_ballot_box"]
            savepoint.rollback()
        assert Fernet(DATA_KEY).extract_timestamp(sums) == 0
        return {**rows, "consultation_ballot_box": [*box, len(sums)]}

    consultation = make_statements(session)
    members = [next_member() for _ in range(3)]
    assert stolen("aaaaaaaa") == stolen("dddddddd") == stolen("p.pppppp")


def test_sums_survive_key_rotation(session: Session) -> None:
    consultation = make_statements(session)
    new_key = Fernet.generate_key().decode()
    make_ballot(session, consultation, ballot_of(consultation, "adpadpad"))
    before = statement_sums(session, CIPHER, consultation).to_bytes()

    assert rotate_sums(session, Cipher([new_key, DATA_KEY])) == 1
    assert statement_sums(session, Cipher([new_key]), consultation).to_bytes() == before


def test_concurrent_ballots_all_count_but_a_concurrent_retry_does_not(postgresql: Database) -> None:
    with postgresql.transaction() as session:
        consultation_id = make_statements(session, 3).id

    def vote(session: Session, member_id: Any = None) -> None:
        consultation = session.get_one(Consultation, consultation_id)
        make_ballot(session, consultation, ballot_of(consultation, "adp"), member_id)

    # The first two race to create the box, and the next two to change it.
    for _ in range(2):
        run_overlapping(postgresql, vote, vote).result()
    member_id = next_member()
    retry = run_overlapping(
        postgresql, lambda one: vote(one, member_id), lambda two: vote(two, member_id)
    )

    assert isinstance(retry.exception(), Conflict)
    with postgresql.read_only() as session:
        box = session.scalars(select(BallotBox)).one()
        assert box.answers == 5
        assert box.read_statements(CIPHER, 3).total().agreed == [5, 0, 0]


@pytest.mark.parametrize(("days_late", "on_time"), [(0, "true"), (1, "false")])
def test_board_answers_once_and_is_on_time_until_the_due_day(
    session: Session, tree: Tree, monkeypatch: pytest.MonkeyPatch, days_late: int, on_time: str
) -> None:
    with pytest.raises(Conflict, match="no result"):
        board_answers.publish_board_answer(session, make_statements(session), "För tidigt.")
    consultation = closed(session, tree)
    monkeypatch.setattr(clock, "now", lambda: NOW + PERIOD + timedelta(days=days_late))
    for _ in range(2):
        board_answers.publish_board_answer(session, consultation, "Vi driver bussarna.")
    with pytest.raises(Conflict, match="already answered"):
        board_answers.publish_board_answer(session, consultation, "Vi driver tågen.")

    session.flush()
    bodies = map(str, session.scalars(text("SELECT body FROM outbox")))
    (event,) = [body for body in bodies if "board_answer_published" in body]
    assert f'"on_time":{on_time}' in event
    assert "bussarna" not in event


def test_result_is_owed_by_its_own_unit_until_it_is_answered(session: Session, tree: Tree) -> None:
    first, second = (closed(session, tree, unit="norr") for _ in range(2))
    make_statements(session, unit="norr")
    board_answers.publish_board_answer(session, first, "Tack.")

    owed = Group(count=1, first_on=NOW.date() + PERIOD)
    assert board_answers.unanswered_by_unit(session, tree, "SE") == {"norr": owed}
    assert listed(session, tree, "norr", unanswered=True) == [second]
    assert listed(session, tree, "SE", unanswered=True) == []
    without_norr = Tree(replace(node, open=node.code != "norr") for node in tree)
    assert board_answers.unanswered_by_unit(session, without_norr, "SE") == {"SE": owed}


def test_volunteer_gets_the_latest_answer_for_their_unit(session: Session, tree: Tree) -> None:
    assert board_answers.latest_board_answer(session, tree, "0001") is None
    for day, unit in enumerate(("SE", "norr", "0002"), start=1):
        consultation = closed(session, tree, unit=unit)
        board_answers.publish_board_answer(session, consultation, f"Från {unit}.")
        consultation.answered_on = date(NOW.year, NOW.month, day)

    latest = [board_answers.latest_board_answer(session, tree, unit) for unit in ("0001", "0003")]
    assert [answer and answer.text for answer in latest] == ["Från norr.", "Från SE."]


def test_member_sees_a_result_until_30_days_after_the_answer(
    session: Session, tree: Tree, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation = closed(session, tree)
    monkeypatch.setattr(clock, "now", lambda: NOW + timedelta(days=100))
    board_answers.publish_board_answer(session, consultation, "Sent, men ja.")
    for days, count in ((129, 1), (130, 0)):
        monkeypatch.setattr(clock, "now", lambda days=days: NOW + timedelta(days=days))
        assert len(own_questions(session, tree)) == count


@pytest.mark.parametrize("index", [0, 1, 2])
@pytest.mark.parametrize("is_removed", [False, True])
def test_statement_is_added_at_its_index(session: Session, index: int, is_removed: bool) -> None:
    draft = make_draft(session, 3)
    texts = [statement.text for statement in draft.statements]
    if is_removed:
        drafts.remove_statement(draft, draft.statements[index].id)
        session.flush()
        del texts[index]
    statement_id = uuid4()

    for _ in range(2):
        drafts.add_statement(session, draft, "Åter", statement_id=statement_id, index=index)

    texts.insert(index, "Åter")
    assert [(row.position, row.text) for row in draft.statements] == list(enumerate(texts))
