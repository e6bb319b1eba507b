"""Tests for logging, voiding, correcting and anonymising conversation reports.

Unless a test says otherwise, a report has 3 conversations at doors in branch 1280 on `DAY`, about
the topic "skola", logged by volunteer "1". A replay is the same request sent again, as a phone does
when it got no answer. Branch 0181 was closed on 1 January 2025.
"""

from dataclasses import replace
from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Database
from infra.domain.organisation import units
from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.conversations.corrections import correct_conversation, void_conversation
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.schemas import dropped_topics
from services.campaign.conversations.use_cases import log_conversation, log_conversations
from services.campaign.conversations.volunteers import erase_volunteers, reassign_conversations
from services.campaign.members.changes import erase_members
from services.campaign.members.merges import merge_members
from tests.campaign.factories.conversations import DAY, conversation_request, make_conversation
from tests.campaign.factories.outbox import published_events


def reload(session: Session, conversation: Conversation) -> Conversation:
    """Reload the report from the database."""
    session.flush()
    session.expire_all()
    return session.get_one(Conversation, conversation.id)


def test_replay_returns_stored_report(session: Session, tree: Tree) -> None:
    sent = conversation_request()
    first = log_conversation(session, tree, sent)
    again = log_conversation(session, tree, replace(sent))

    assert first.is_new is True
    assert again.is_new is False
    assert again.value.id == sent.id
    assert [name for name, _ in published_events(session)] == ["conversation_logged"]


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("unit", "1281"),
        ("arena", "phone"),
        ("held_on", DAY - timedelta(days=1)),
        ("count", 4),
        ("campaign_id", UUID("11111111-1111-4111-8111-111111111111")),
        ("topics", []),
        ("logged_by", "2"),
        ("workplace", "Sjukhuset"),
    ],
)
def test_report_with_changed_field_is_not_a_replay(
    session: Session, tree: Tree, name: str, value: Any
) -> None:
    sent = conversation_request()
    conversation = log_conversation(session, tree, sent).value

    assert conversation.is_replay(sent)
    assert not conversation.is_replay(replace(sent, **{name: value}))


def test_different_report_with_same_id_raises_conflict(session: Session, tree: Tree) -> None:
    sent = conversation_request()
    log_conversation(session, tree, sent)
    others: list[dict[str, Any]] = [{"count": 4}, {"logged_by": "2"}, {"unit": "1281"}]
    for other in others:
        with pytest.raises(Conflict):
            log_conversation(session, tree, replace(sent, **other))
    assert len(published_events(session)) == 1


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        pytest.param({"held_on": date(2100, 1, 1)}, "held_on", id="future day"),
        pytest.param({"unit": "nowhere"}, "unit", id="unknown unit"),
        pytest.param({"unit": "ssu"}, "unit", id="side organisation"),
        pytest.param({"unit": "0181"}, "unit", id="closed branch"),
    ],
)
def test_validation_error_names_the_invalid_field(
    session: Session, tree: Tree, changes: dict[str, Any], field: str
) -> None:
    with pytest.raises(Invalid) as refusal:
        log_conversation(session, tree, conversation_request(**changes))
    assert set(refusal.value.errors) == {field}
    assert published_events(session) == []


def test_unknown_topics_are_dropped_from_stored_report(session: Session, tree: Tree) -> None:
    sent = conversation_request(topics=["solskola", "skola"])

    created = log_conversation(session, tree, sent)
    stored = created.value

    assert created.is_new is True
    assert stored.topics == ["skola"]
    assert dropped_topics(sent, stored) == ["solskola"]


def test_report_with_dropped_topic_can_be_replayed(session: Session, tree: Tree) -> None:
    sent = conversation_request(topics=["solskola", "skola"])
    log_conversation(session, tree, sent)

    assert log_conversation(session, tree, sent).is_new is False


def test_replacing_dropped_topic_with_listed_one_is_no_replay(session: Session, tree: Tree) -> None:
    sent = conversation_request(topics=["solskola", "skola"])
    log_conversation(session, tree, sent)

    with pytest.raises(Conflict):
        log_conversation(session, tree, replace(sent, topics=["skola", "vård"]))


def test_closed_unit_accepts_reports_dated_before_closure(
    session: Session,
) -> None:
    assert make_conversation(session, unit="0181", held_on=date(2024, 12, 31)).unit == "0181"


def test_report_sent_in_two_batches_is_logged_once(session: Session, tree: Tree) -> None:
    # Each report has its own count, by which its event is recognised below.
    one, two, three, four = (
        conversation_request(held_on=DAY - timedelta(days=count - 1), count=count)
        for count in (1, 2, 3, 4)
    )
    log_conversations(session, tree, [four, two])

    # `two` and `four` were in the first batch, and `one` is in this batch twice.
    outcomes = log_conversations(session, tree, [two, one, three, one, four])

    assert [outcome.created for outcome in outcomes] == [False, True, True, False, False]
    assert [outcome.problem for outcome in outcomes] == [None] * 5
    assert sorted(data["count"] for _, data in published_events(session)) == [1, 2, 3, 4]


def test_replay_succeeds_after_unit_is_closed(session: Session, tree: Tree) -> None:
    sent = conversation_request(unit="0181", held_on=date(2024, 12, 31))
    log_conversation(session, tree, sent)
    # With this tree, any new report would be refused.
    tree_without_units = Tree(())

    assert log_conversation(session, tree_without_units, sent).is_new is False


def test_voiding_report_is_idempotent(session: Session) -> None:
    conversation = make_conversation(session, held_on=date(2019, 2, 3))
    first = void_conversation(session, conversation.id, "duplicate")
    again = void_conversation(session, conversation.id, "duplicate")

    assert first.has_changed is True
    assert again.has_changed is False
    (logged_name, logged_data), (voided_name, voided_data) = published_events(session)
    assert logged_name == "conversation_logged"
    assert voided_name == "conversation_voided"
    assert voided_data == logged_data


def test_voiding_again_for_another_reason_raises_conflict(session: Session) -> None:
    conversation = make_conversation(session)
    void_conversation(session, conversation.id, "duplicate")

    with pytest.raises(Conflict):
        void_conversation(session, conversation.id, "mistake")
    assert len(published_events(session)) == 2  # Logged, and voided once.


def test_original_report_is_replaced_by_its_correction(session: Session, tree: Tree) -> None:
    wrong = make_conversation(session, count=30, held_on=date(2024, 12, 31))
    right = conversation_request(count=3, held_on=DAY, unit="1281")
    corrected = correct_conversation(session, tree, wrong.id, right)

    assert corrected.is_new is True
    assert corrected.value.corrects == wrong.id
    assert corrected.value.count == 3
    assert reload(session, wrong).void_reason == "mistake"
    assert reload(session, wrong).corrected_by == right.id
    corrects = [event.get("corrects") for _, event in published_events(session)]
    assert corrects == [None, None, str(wrong.id)]
    events = [
        (name, event["unit"], event["held_on"], event["count"])
        for name, event in published_events(session)
    ]
    assert events == [
        ("conversation_logged", "1280", "2024-12-31", 30),
        ("conversation_voided", "1280", "2024-12-31", 30),
        ("conversation_logged", "1281", "2025-05-06", 3),
    ]


def test_replay_returns_stored_correction(session: Session, tree: Tree) -> None:
    wrong = make_conversation(session)
    right = conversation_request(count=4)
    correct_conversation(session, tree, wrong.id, right)
    again = correct_conversation(session, tree, wrong.id, replace(right))

    assert again.value.id == right.id
    assert again.is_new is False
    assert len(published_events(session)) == 3  # Logged, voided, and the correction logged.


def test_repeating_either_half_of_a_correction_changes_nothing(
    session: Session, tree: Tree
) -> None:
    wrong = make_conversation(session)
    right = conversation_request(count=4)
    correct_conversation(session, tree, wrong.id, right)

    logged = log_conversation(session, tree, replace(right))
    voided = void_conversation(session, wrong.id, "mistake")

    assert logged.is_new is False
    assert voided.has_changed is False
    assert len(published_events(session)) == 3  # Logged, voided, and the correction logged.


def test_correction_can_be_corrected(session: Session, tree: Tree) -> None:
    first = make_conversation(session, count=1)
    second = conversation_request(count=2)
    third = conversation_request(count=3)
    correct_conversation(session, tree, first.id, second)
    correct_conversation(session, tree, second.id, third)

    late_replay = correct_conversation(session, tree, first.id, second)

    assert late_replay.is_new is False
    signs = {"conversation_logged": 1, "conversation_voided": -1}
    total = sum(signs[name] * event["count"] for name, event in published_events(session))
    assert total == 3  # 1 - 1 + 2 - 2 + 3, so only the third report counts.


@pytest.mark.parametrize("is_conditional", [False, True])
def test_report_cannot_be_corrected_twice(session: Session, tree: Tree, is_conditional) -> None:
    wrong = make_conversation(session)
    revision = wrong.revision if is_conditional else None
    right = correct_conversation(session, tree, wrong.id, conversation_request()).value

    with pytest.raises(Conflict) as correction:
        correct_conversation(session, tree, wrong.id, conversation_request(), revision)
    with pytest.raises(Conflict) as void:
        void_conversation(session, wrong.id, "duplicate", revision)
    assert correction.value.more == void.value.more == {"corrected_by": right.id}


def test_voided_report_cannot_be_corrected(session: Session, tree: Tree) -> None:
    wrong = make_conversation(session)
    void_conversation(session, wrong.id, "mistake")

    with pytest.raises(Conflict):
        correct_conversation(session, tree, wrong.id, conversation_request())
    assert len(published_events(session)) == 2  # Logged and voided.


def test_correction_requires_unused_id(session: Session, tree: Tree) -> None:
    wrong = make_conversation(session)
    other = make_conversation(session)
    for existing in (wrong, other):
        with pytest.raises(Conflict):
            correct_conversation(session, tree, wrong.id, conversation_request(id=existing.id))
    assert reload(session, wrong).voided_at is None


def test_unknown_report_cannot_be_corrected(session: Session, tree: Tree) -> None:
    with pytest.raises(NotFound):
        correct_conversation(session, tree, uuid4(), conversation_request())


def test_invalid_correction_leaves_original_unchanged(database: Database) -> None:
    with database.transaction() as session:
        wrong = make_conversation(session)
        tree = units.load_tree(session)
    bad = conversation_request(held_on=clock.today() + timedelta(days=1))
    with pytest.raises(Invalid), database.transaction() as session:
        correct_conversation(session, tree, wrong.id, bad)
    with database.read_only() as session:
        assert session.get_one(Conversation, wrong.id).voided_at is None
        assert len(published_events(session)) == 1


def test_report_is_kept_anonymously_when_its_author_is_erased(session: Session, tree: Tree) -> None:
    member = uuid4()
    other = uuid4()
    sent = conversation_request(logged_by=str(member))
    mine = log_conversation(session, tree, sent).value
    theirs = make_conversation(session, logged_by=str(other))
    erase_volunteers(session, [member])

    assert reload(session, mine).logged_by is None
    assert reload(session, mine).count == 3
    assert reload(session, theirs).logged_by == str(other)
    # The phone is unaware of the erasure and resends the original report.
    assert log_conversation(session, tree, sent).is_new is False
    assert len(published_events(session)) == 2  # One for each report, and none for the erasure.


def test_merge_moves_reports_to_target_member(session: Session, tree: Tree) -> None:
    member = uuid4()
    into = uuid4()
    sent = conversation_request(logged_by=str(member))
    mine = log_conversation(session, tree, sent).value
    reassign_conversations(session, member, into)

    assert reload(session, mine).logged_by == str(into)


def test_replay_after_merge_ignores_only_the_changed_author(session: Session, tree: Tree) -> None:
    member = uuid4()
    sent = conversation_request(logged_by=str(member))
    log_conversation(session, tree, sent)
    reassign_conversations(session, member, uuid4())

    assert log_conversation(session, tree, sent).is_new is False
    with pytest.raises(Conflict):
        log_conversation(session, tree, replace(sent, count=4))


def test_late_report_by_erased_member_is_stored_anonymously(session: Session, tree: Tree) -> None:
    member = uuid4()
    erase_members(session, {member})
    sent = conversation_request(logged_by=str(member))

    created = log_conversation(session, tree, sent)
    late = created.value

    assert created.is_new is True
    assert reload(session, late).logged_by is None
    assert reload(session, late).count == 3


def test_replay_by_erased_member_ignores_only_the_author(session: Session, tree: Tree) -> None:
    member = uuid4()
    erase_members(session, {member})
    sent = conversation_request(logged_by=str(member))
    log_conversation(session, tree, sent)

    assert log_conversation(session, tree, sent).is_new is False
    with pytest.raises(Conflict):
        log_conversation(session, tree, replace(sent, count=4))


def test_reports_logged_after_merge_use_target_member_id(session: Session, tree: Tree) -> None:
    member = uuid4()
    into = uuid4()
    wrong = make_conversation(session, logged_by=str(member))
    merge_members(session, member, into)

    corrected = correct_conversation(
        session, tree, wrong.id, conversation_request(logged_by=str(member))
    )
    right = corrected.value
    late = make_conversation(session, logged_by=str(member))
    other = make_conversation(session, logged_by="volunteer 7")

    assert corrected.is_new
    loggers = [reload(session, report).logged_by for report in (right, late, other)]
    assert loggers == [str(into), str(into), "volunteer 7"]


def test_correction_may_keep_another_systems_name_as_author(session: Session, tree: Tree) -> None:
    # Only the system "atlas" itself could give that name in a new report.
    wrong = make_conversation(session, logged_by="atlas")

    right = correct_conversation(session, tree, wrong.id, conversation_request(logged_by="atlas"))

    assert right.value.logged_by == "atlas"
