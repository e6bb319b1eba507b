"""Logs, voids and corrects conversation reports, and handles erased and merged volunteers."""

import re
from collections import Counter
from collections.abc import Callable, Collection, Mapping, Sequence, Set
from dataclasses import replace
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
from services.campaign.areas.doors import area_summaries
from services.campaign.areas.progress import RoundProgress, add_progress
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
    return log_conversations(session, tree, [report], corrects)[0].result()


def log_conversations(
    session: Session,
    tree: Tree,
    reports: Sequence[ConversationRequest],
    corrects: UUID | None = None,
    check_limits: Callable[[ConversationRequest], None] = lambda _: None,
) -> list[CreateResult[Conversation]]:
    """Store a batch of reports of conversations with voters, and return an outcome for each.

    When logging a correction, pass the id of the voided report as `corrects`. Topics that the party
    or the campaign does not list are dropped without an error.
    """
    batch = _ReportBatch(session, tree, reports, corrects)

    def check(report: ConversationRequest) -> None:
        batch.check(report)
        check_limits(report)

    return create_all(
        reports,
        check=check,
        insert=batch.insert,
        stored=partial(rows_by_id, session, Conversation),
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
        if names := {report.workplace for report in reports if report.workplace is not None}:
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
        now = clock.now()
        changed = _changed_references(self._session, {report.logged_by for report in reports})
        reports = [self._drop_topics(report) for report in reports]
        conversations = []
        for report in reports:
            conversation = Conversation(**vars(report), logged_at=now, corrects=self._corrects)
            conversation.logger_changed = None
            if isinstance(report, DoorConversations):
                conversation.topics = []
            elif report.topics:
                conversation.topic_group = uuid5(report.id, "topics")
            if report.logged_by in changed:
                conversation.logged_by = changed[report.logged_by]
                conversation.logger_changed = True
            conversations.append(conversation)
        new_ids = insert_ignore(self._session, Conversation, conversations)
        new = [conversation for conversation in conversations if conversation.id in new_ids]
        add_to_totals(self._session, new, 1)
        count_topics(self._session, new, {report.id: report.topics for report in reports})
        events = [
            from_attributes(
                ConversationLogged, new_conversation, conversation_id=new_conversation.id
            )
            for new_conversation in new
        ]
        outbox.append(self._session, *events)
        return {conversation.id: conversation for conversation in new}

    def is_replay(self, stored: Conversation, report: ConversationRequest) -> bool:
        # The campaign's topics may have changed since the first request.
        return stored.is_replay(report) or stored.is_replay(self._drop_topics(report))

    def _drop_topics(self, report: ConversationRequest) -> ConversationRequest:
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
        RoundProgress(report.area_id, report.round, 0, 0, sign * report.count)
        for report in reports
        if report.area_id is not None and report.round is not None
    ]
    if at_doors:
        add_progress(session, at_doors)


def add_participation(session: Session, sums: Mapping[tuple[UUID, str, str], int]) -> None:
    """Increment the conversation totals by campaign, unit and volunteer."""
    rows = [
        {"campaign_id": key, "unit": unit, "volunteer": volunteer, "conversations": count}
        for (key, unit, volunteer), count in sums.items()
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
        # Lock the area first, as visits do, to avoid a deadlock.
        area_summaries(session, [conversation.area_id], lock=True)
    return get_row(session, Conversation, conversation_id, lock=True)


def _void_locked(session: Session, conversation: Conversation, reason: str | None) -> bool:
    was_valid = conversation.void(reason)
    if was_valid:
        add_to_totals(session, [conversation], -1)
        event = from_attributes(ConversationVoided, conversation, conversation_id=conversation.id)
        outbox.append(session, event)
    return was_valid


def correct_conversation(
    session: Session, tree: Tree, conversation_id: UUID, report: ConversationRequest
) -> Created[Conversation]:
    """Void a conversation report as a mistake, and store `report` as its replacement."""
    lock_merges(session)
    mistake = _lock_conversation(session, conversation_id)
    # The mistaken report may have another system's subject, which its replacement may keep.
    if report.logged_by and report.logged_by != mistake.logged_by:
        try:
            report = replace(report, logged_by=normalise_reference(report.logged_by))
        except ValueError as error:
            raise invalid("logged_by", str(error)) from None
    stored = session.get(Conversation, report.id)
    if stored is not None:
        if stored.corrects != conversation_id:
            raise Conflict("id_in_use", ID_IN_USE)
        return log_conversation(session, tree, report, conversation_id)
    if mistake.voided_at is not None:
        raise Conflict(
            "conversation_voided", "The conversation was voided or corrected before. Log a new one."
        )
    if mistake.area_id is not None and report.topics:
        message = "Topics in an area are tied to no report, so none can change. Leave them out."
        raise invalid("topics", message)
    _void_locked(session, mistake, "mistake")
    if mistake.area_id is not None and report.arena == "door":
        report = from_attributes(
            DoorConversations,
            mistake,
            **vars(report),
            round=not_none(mistake.round),
            door_report_id=not_none(mistake.door_report_id),
            topic_group=not_none(mistake.topic_group),
        )
    correction = log_conversation(session, tree, report, conversation_id)
    if not correction.is_new:
        raise Conflict("id_in_use", ID_IN_USE)
    return correction


def erase_volunteers(session: Session, member_ids: Collection[UUID]) -> None:
    """Anonymise the conversation reports that these members made. The reports still count."""
    _replace_references(session, member_ids, None)


def reassign_conversations(session: Session, member_id: UUID, into_id: UUID) -> None:
    _replace_references(session, [member_id], str(into_id))


def _replace_references(
    session: Session, member_ids: Collection[UUID], reference: str | None
) -> None:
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
