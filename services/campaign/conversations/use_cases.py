"""Logs, voids and corrects conversation reports, and handles erased and merged volunteers.

Logging a report stores it, adds it to the totals of its campaign and area, and publishes
ConversationLogged. Voiding reverses the totals and publishes ConversationVoided. What a report
counts is never edited, so a correction voids the report and logs a new one.

`logged_by` is a "reference" to the volunteer: a text that holds a member's id, the id of a phone,
or another system's name or number for the volunteer.

Topics are summed by `topic_group`. Voiding never subtracts from those sums. Instead, queries leave
out a group once all its reports are voided. An ordinary report has a group of its own. The reports
from door-knocking (`DoorConversations`, with an `area_id`) share a group and store no topics, so
that nobody can tell what was said at one door.
"""

import re
from collections import Counter
from collections.abc import Callable, Collection, Mapping, Sequence, Set
from dataclasses import replace
from datetime import datetime
from functools import partial
from uuid import UUID, uuid5

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.database import Created, Updated, increment_all, insert_ignore
from infra.database.idempotent_create import ID_IN_USE, CreateResult, create_all
from infra.database.queries import get_row, rows_by_id
from infra.domain.date_checks import check_not_future
from infra.domain.person_references import normalise_reference
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes, not_none
from services.campaign.areas.progress import RoundProgress, add_progress
from services.campaign.areas.summaries import area_summaries
from services.campaign.campaigns.campaigns import UNIT_NOT_IN_CAMPAIGN, Campaign
from services.campaign.campaigns.topics import known_topics
from services.campaign.conversations.events import ConversationLogged, ConversationVoided
from services.campaign.conversations.models import UNNAMED, Conversation, Participation
from services.campaign.conversations.schemas import ConversationRequest, DoorConversations
from services.campaign.conversations.topic_counts import count_topics
from services.campaign.conversations.workplaces import Workplace
from services.campaign.known_members import lock_merges, resolve_member_ids

MEMBER_ID = re.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")


def log_conversation(
    session: Session, tree: Tree, report: ConversationRequest, corrects: UUID | None = None
) -> Created[Conversation]:
    [outcome] = log_conversations(session, tree, [report], corrects)
    return outcome.result()


def log_conversations(
    session: Session,
    tree: Tree,
    reports: Sequence[ConversationRequest],
    corrects: UUID | None = None,
    check_limits: Callable[[ConversationRequest], None] = lambda _: None,
) -> list[CreateResult[Conversation]]:
    """Store a batch of reports of conversations with voters, and return an outcome for each.

    When logging a correction, pass the id of the voided report as `corrects`. Topics that the party
    or the campaign does not list are dropped without an error. `check_limits` can refuse a valid
    report by raising a Problem, for example because the volunteer has reached a daily limit.
    """
    batch = _ReportBatch(session, tree, reports, corrects)

    def check(report: ConversationRequest) -> None:
        batch.check(report)
        check_limits(report)

    return create_all(
        reports,
        # 1. Check each report.
        check=check,
        # 2. Store, count and publish the valid reports whose ids are new.
        insert=batch.insert,
        # 3. For the other reports, load any stored report with the same id.
        stored=partial(rows_by_id, session, Conversation),
        # 4. If the client merely sent that report again, return it. Otherwise return a problem.
        is_replay=batch.is_replay,
    )


class _ReportBatch:
    """Validates and inserts a batch of reports.

    The campaigns, topics and workplaces are loaded once for the whole batch.
    """

    def __init__(
        self,
        session: Session,
        tree: Tree,
        reports: Sequence[ConversationRequest],
        corrects: UUID | None,
    ) -> None:
        self._session = session
        self._tree = tree
        self._corrects = corrects
        campaign_ids = {report.campaign_id for report in reports if report.campaign_id is not None}
        self._campaigns = rows_by_id(session, Campaign, campaign_ids)
        self._topics = known_topics(
            session, {topic for report in reports for topic in report.topics}
        )
        self._workplaces: set[str] = set()
        names = {report.workplace for report in reports if report.workplace is not None}
        if names:
            # The lock keeps the workplaces from being renamed or deleted meanwhile.
            query = select(Workplace.name).where(Workplace.name.in_(names))
            query = query.with_for_update(read=True)
            self._workplaces.update(session.scalars(query))

    def check(self, report: ConversationRequest) -> None:
        check_not_future("held_on", report.held_on)
        self._tree.check_active_on(report.unit, report.held_on)
        if report.campaign_id is not None:
            campaign = self._campaigns.get(report.campaign_id)
            if campaign is None:
                raise invalid("campaign_id", "There is no such campaign.")
            if not campaign.includes(self._tree, report.unit):
                raise invalid("campaign_id", UNIT_NOT_IN_CAMPAIGN)
            if not campaign.is_open(report.held_on):
                raise invalid(
                    "campaign_id",
                    "The campaign is not open on that day. Leave out `campaign_id`.",
                )
        if report.workplace is not None and report.workplace not in self._workplaces:
            raise invalid("workplace", "There is no such workplace. `GET /workplaces` lists them.")

    def insert(self, reports: list[ConversationRequest]) -> dict[UUID, Conversation]:
        """Store and count the reports whose ids are new, and return those by id."""
        now = clock.now()
        new_references = _changed_references(
            self._session, {report.logged_by for report in reports}
        )
        reports = [self._drop_unlisted_topics(report) for report in reports]
        rows = [self._build_row(report, now, new_references) for report in reports]
        inserted_ids = insert_ignore(self._session, Conversation, rows)
        inserted = [row for row in rows if row.id in inserted_ids]
        add_to_totals(self._session, inserted, sign=1)
        # The topics come from the requests, because a row from door-knocking has none.
        topics_by_id = {report.id: report.topics for report in reports}
        count_topics(self._session, inserted, topics_by_id)
        events = [
            from_attributes(ConversationLogged, row, conversation_id=row.id) for row in inserted
        ]
        outbox.append(self._session, *events)
        return {row.id: row for row in inserted}

    def _build_row(
        self,
        report: ConversationRequest,
        now: datetime,
        new_references: Mapping[str | None, str | None],
    ) -> Conversation:
        conversation = Conversation(
            **vars(report), logged_at=now, corrects=self._corrects, logger_changed=None
        )
        if isinstance(report, DoorConversations):
            # The report has brought its shared `topic_group`, and must not keep its own topics.
            conversation.topics = []
        elif report.topics:
            conversation.topic_group = uuid5(report.id, "topics")
        if report.logged_by in new_references:
            conversation.logged_by = new_references[report.logged_by]
            # A retry still has the old `logged_by`, so this tells `is_replay` not to compare it.
            conversation.logger_changed = True
        return conversation

    def is_replay(self, stored: Conversation, report: ConversationRequest) -> bool:
        # The campaign's topics may have changed since the first request.
        return stored.is_replay(report) or stored.is_replay(self._drop_unlisted_topics(report))

    def _drop_unlisted_topics(self, report: ConversationRequest) -> ConversationRequest:
        campaign = self._campaigns.get(report.campaign_id) if report.campaign_id else None
        return replace(report, topics=allowed_topics(self._topics, campaign, report.topics))


def _changed_references(
    session: Session, references: Collection[str | None]
) -> dict[str | None, str | None]:
    """Map the ids of merged volunteers to their current ids, and erased volunteers to None.

    This is needed because phones can keep sending an outdated id for a long time. Merges and
    erasures are blocked until this transaction commits.
    """
    ids = {
        reference: UUID(reference)
        for reference in references
        if reference and MEMBER_ID.fullmatch(reference)
    }
    if not ids:
        return {}
    lock_merges(session)
    current_ids = resolve_member_ids(session, set(ids.values()))
    changed: dict[str | None, str | None] = {}
    for reference, member_id in ids.items():
        current_id = current_ids[member_id]
        if current_id != member_id:
            changed[reference] = str(current_id) if current_id else None
    return changed


def allowed_topics(known: Set[str], campaign: Campaign | None, topics: list[str]) -> list[str]:
    """Return the topics that are on the party's topic list, which is passed as `known`.

    If the campaign has its own topic list, a topic must also be on that list.
    """
    allowed = known & set(campaign.topics) if campaign and campaign.topics else known
    return [topic for topic in topics if topic in allowed]


def add_to_totals(session: Session, reports: Collection[Conversation], sign: int) -> None:
    """Add reported conversations to campaign and area totals, or subtract them if `sign` is -1."""
    sums: Counter[tuple[UUID, str, str]] = Counter()
    for report in reports:
        if report.campaign_id is not None:
            volunteer = report.logged_by or UNNAMED
            sums[report.campaign_id, report.unit, volunteer] += sign * report.count
    add_participation(session, sums)
    at_doors = [
        RoundProgress(
            report.area_id, report.round, doors=0, reached=0, conversations=sign * report.count
        )
        for report in reports
        if report.area_id is not None and report.round is not None
    ]
    if at_doors:
        add_progress(session, at_doors)


def add_participation(session: Session, sums: Mapping[tuple[UUID, str, str], int]) -> None:
    """Increment the conversation totals by campaign, unit and volunteer."""
    rows = [
        {"campaign_id": campaign_id, "unit": unit, "volunteer": volunteer, "conversations": count}
        for (campaign_id, unit, volunteer), count in sums.items()
    ]
    increment_all(session, Participation, rows, "conversations")


def void_conversation(
    session: Session, conversation_id: UUID, reason: str | None
) -> Updated[Conversation]:
    """Void a conversation report. `has_changed` is false if it was already voided."""
    conversation = _lock_conversation(session, conversation_id)
    has_changed = _void_locked(session, conversation, reason)
    return Updated(conversation, has_changed=has_changed)


def void_door_reports(session: Session, report_ids: Collection[UUID], reason: str | None) -> None:
    """Void the conversation reports that were created from these door-knocking reports.

    The caller must hold the row locks of the affected areas.
    """
    query = select(Conversation).where(
        Conversation.door_report_id.in_(report_ids), Conversation.voided_at.is_(None)
    )
    for conversation in session.scalars(query.order_by(Conversation.id).with_for_update()):
        _void_locked(session, conversation, reason)


def _lock_conversation(session: Session, conversation_id: UUID) -> Conversation:
    conversation = get_row(session, Conversation, conversation_id)
    if conversation.area_id is not None:
        # This call is only for its lock. Visits lock the area before its reports, so the opposite
        # order here could deadlock.
        area_summaries(session, [conversation.area_id], lock=True)
    return get_row(session, Conversation, conversation_id, lock=True)


def _void_locked(session: Session, conversation: Conversation, reason: str | None) -> bool:
    was_valid = conversation.void(reason)
    if was_valid:
        add_to_totals(session, [conversation], sign=-1)
        event = from_attributes(ConversationVoided, conversation, conversation_id=conversation.id)
        outbox.append(session, event)
    return was_valid


def correct_conversation(
    session: Session, tree: Tree, conversation_id: UUID, report: ConversationRequest
) -> Created[Conversation]:
    """Void a conversation report as a mistake, and store `report` as its replacement."""
    # Logging the replacement may need this lock, which must be taken before any row lock.
    lock_merges(session)
    mistake = _lock_conversation(session, conversation_id)
    if report.logged_by != mistake.logged_by:
        # Only a changed reference is validated, so that an officer can correct a report that the
        # system "atlas" logged in its own name.
        report = _validate_logged_by(report)

    stored = session.get(Conversation, report.id)
    if stored is not None:
        if stored.corrects != conversation_id:
            raise Conflict("id_in_use", ID_IN_USE)
        # The correction was sent before. This returns the stored report if the two are the same,
        # and refuses it otherwise.
        return log_conversation(session, tree, report, corrects=conversation_id)

    if mistake.voided_at is not None:
        raise Conflict(
            "conversation_voided", "The conversation was voided or corrected before. Log a new one."
        )
    is_from_door_knocking = mistake.area_id is not None
    if is_from_door_knocking and report.topics:
        # The mistaken report's topics are only in the shared sums, so they cannot be replaced.
        message = "Topics in an area are tied to no report, so none can change. Leave them out."
        raise invalid("topics", message)
    _void_locked(session, mistake, "mistake")
    if is_from_door_knocking and report.arena == "door":
        report = _place_in_same_area(report, mistake)
    correction = log_conversation(session, tree, report, corrects=conversation_id)
    if not correction.is_new:  # A concurrent request has just used the id.
        raise Conflict("id_in_use", ID_IN_USE)
    return correction


def _validate_logged_by(report: ConversationRequest) -> ConversationRequest:
    """Normalise `logged_by`. Raises Invalid unless it is an id, a number or the caller's name."""
    if not report.logged_by:
        return report
    try:
        return replace(report, logged_by=normalise_reference(report.logged_by))
    except ValueError as error:
        raise invalid("logged_by", str(error)) from None


def _place_in_same_area(report: ConversationRequest, mistake: Conversation) -> DoorConversations:
    """Return the correction with the mistaken report's links to door-knocking."""
    return DoorConversations(
        **vars(report),
        area_id=not_none(mistake.area_id),
        round=not_none(mistake.round),
        door_report_id=not_none(mistake.door_report_id),
        topic_group=not_none(mistake.topic_group),
    )


def erase_volunteers(session: Session, member_ids: Collection[UUID]) -> None:
    """Anonymise the conversation reports that these members made. The reports still count."""
    _replace_references(session, member_ids, None)


def reassign_conversations(session: Session, member_id: UUID, into_id: UUID) -> None:
    _replace_references(session, [member_id], str(into_id))


def _replace_references(
    session: Session, member_ids: Collection[UUID], reference: str | None
) -> None:
    """Credit the members' reports and campaign totals to `reference`, or to nobody if None."""
    # A member's own phone sends the member id as `logged_by`.
    references = [str(member_id) for member_id in member_ids]
    change = update(Conversation).values(logged_by=reference, logger_changed=True)
    session.execute(change.where(Conversation.logged_by.in_(references)))
    deleted = (
        delete(Participation)
        .where(Participation.volunteer.in_(references))
        .returning(Participation.campaign_id, Participation.unit, Participation.conversations)
    )
    sums: Counter[tuple[UUID, str, str]] = Counter()
    for campaign_id, unit, count in session.execute(deleted):
        sums[campaign_id, unit, reference or UNNAMED] += count
    add_participation(session, sums)
