"""Lets a member offer to host an activity, and an officer accept or decline the offer.

The member chooses a template, such as a study evening, and a time and place. The offer then waits
for the member's branch. No activity exists until an officer accepts, which plans an open activity
with the member as its leader. The member is mailed the answer.

An offer expires when the activity would begin, or at the end of its retention period if that is
earlier. A job then deletes it.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Annotated, Literal
from uuid import UUID

from sqlalchemy import Select, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict, invalid
from infra.core.ids import new_id
from infra.database import AdvisoryLock, Base, Created, UtcDateTime, advisory_lock
from infra.database.idempotent_create import create_one, digest_of, matches_request
from infra.database.job_records import take_batch
from infra.events import outbox
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree
from infra.validation.fields import NewId, NoticeVersion
from infra.validation.schema import from_attributes, not_none
from services.campaign.activities.leaders import check_leader
from services.campaign.activities.models import Activity
from services.campaign.activities.queries import get_activity, stage_conditions
from services.campaign.activities.schemas import ActivityRequest, Link, Time
from services.campaign.activities.use_cases import cancel_activity, plan_activity
from services.campaign.activities.validation import check_times
from services.campaign.annual_plans.templates.models import Template
from services.campaign.annual_plans.templates.queries import latest_texts
from services.campaign.events import MailRequested
from services.campaign.fields import ImpersonalText
from services.campaign.known_members import CurrentMember, has_left
from services.campaign.member_merges import lock_merges

MAX_WAITING = 3
MIN_NOTICE = timedelta(days=7)  # Officers are told about an offer only in their weekly mail.
Answer = Literal["accepted", "declined"]


class HostOffer(Base):
    """An offer to the member's branch, `unit`. Answered or not, it is deleted when it expires."""

    __tablename__ = "host_offer"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    unit: Mapped[str] = mapped_column(String(64))
    template_id: Mapped[UUID]
    starts_at: Mapped[datetime] = mapped_column(UtcDateTime)
    ends_at: Mapped[datetime] = mapped_column(UtcDateTime)
    place: Mapped[str | None] = mapped_column(String(200))
    link: Mapped[str | None] = mapped_column(String(500))
    # The member's consent to be named in public, and the privacy notice that they were shown.
    leader_is_public: Mapped[bool]
    notice_version: Mapped[int | None]
    expires_at: Mapped[datetime] = mapped_column(UtcDateTime)
    # An offer that was waiting when the member left is "left", in case that is undone.
    answer: Mapped[Answer | Literal["left"] | None] = mapped_column(String(10))

    @classmethod
    def before_lock(cls, session: Session) -> None:
        """Take the lock against merges before a route locks the offer, to keep the lock order."""
        lock_merges(session)


@dataclass(frozen=True, kw_only=True)
class HostOfferRequest:
    """An offer to host an activity, either at a public `place` or online at `link`."""

    id: NewId = field(default_factory=new_id)
    template_id: UUID
    starts_at: Time
    ends_at: Time
    place: Annotated[str | None, ImpersonalText()] = None
    link: Link | None = None
    leader_is_public: bool = False
    notice_version: NoticeVersion = None


@dataclass(frozen=True, kw_only=True)
class HostOfferResponse(HostOfferRequest):
    id: UUID
    member_id: UUID
    unit: str
    title: str
    digest: str


def describe_offer(session: Session, offer: HostOffer) -> HostOfferResponse:
    title = latest_texts(session, offer.template_id).title
    times = [offer.starts_at.timestamp(), offer.ends_at.timestamp()]
    # An officer's answer repeats the digest, and is refused if the offer has changed meanwhile.
    digest = digest_of([offer.member_id, offer.template_id, title, times, offer.place, offer.link])
    return from_attributes(HostOfferResponse, offer, title=title, digest=digest.hex())


def select_waiting() -> Select[HostOffer]:
    query = select(HostOffer).where(HostOffer.answer.is_(None), HostOffer.expires_at > clock.now())
    return query.order_by(HostOffer.starts_at, HostOffer.id)


def select_templates(tree: Tree, member: CurrentMember) -> Select[Template]:
    """Select the templates that the member's unit, or a unit above it, lets members host."""
    query = select(Template).where(Template.unit.in_(member.confirmed_path(tree)))
    return query.where(Template.members_may_host).order_by(Template.created_at, Template.id)


def make_offer(
    session: Session, tree: Tree, member: CurrentMember, request: HostOfferRequest
) -> Created[HostOffer]:
    """Store an offer. Call `lock_merges` first."""
    home = member.require_confirmed_unit()
    unit = tree.branch_of(home) or home
    expires_at = min(request.starts_at, clock.now() + RETENTION.host_offers)
    # Otherwise concurrent requests could give the member more than MAX_WAITING offers.
    advisory_lock(session, AdvisoryLock.HOST_OFFERS)
    return create_one(
        session,
        HostOffer(**vars(request), member_id=member.id, unit=unit, expires_at=expires_at),
        check=lambda: _check_offer(session, tree, member, request),
        is_replay=lambda stored: matches_request(stored, request, member_id=member.id),
    )


def _check_offer(
    session: Session, tree: Tree, member: CurrentMember, request: HostOfferRequest
) -> None:
    if not session.scalar(select_templates(tree, member).filter_by(id=request.template_id)):
        raise invalid("template_id", "You cannot host this template. Choose one from your list.")
    if clock.day_of(request.starts_at) < clock.today() + MIN_NOTICE:
        raise invalid("starts_at", "The start must be at least a week away. Choose a later day.")
    check_times(request.starts_at, request.ends_at)
    if (request.place is None) == (request.link is None):
        raise invalid("place", "Give either a public `place` or the `link` of an online meeting.")
    waiting = session.scalars(select_waiting().filter_by(member_id=member.id)).all()
    if len(waiting) >= MAX_WAITING:
        text = f"You have {MAX_WAITING} waiting offers. Withdraw one, or wait for an answer."
        raise Conflict("too_many_host_offers", text)


def answer_offer(session: Session, tree: Tree, offer: HostOffer, answer: Answer) -> None:
    """Answer a locked offer. Accepting plans an open activity that the member leads."""
    if offer.answer == answer:
        return
    if offer.answer or offer.expires_at <= clock.now():
        raise Conflict("host_offer_closed", "The offer is answered or has expired. Choose another.")
    offer.answer = answer
    if answer == "declined":
        _announce_declined(session, offer)
        return
    activity = _plan_offered_activity(session, tree, offer)
    _make_member_host(session, tree, activity, offer)
    outbox.append(
        session, MailRequested(kind="host_accepted", to_ids=[offer.member_id], about_id=activity.id)
    )


def _plan_offered_activity(session: Session, tree: Tree, offer: HostOffer) -> Activity:
    template = session.get_one(Template, offer.template_id)
    if not template.members_may_host:
        raise invalid("answer", "Members may no longer host the template. Decline the offer.")
    request = ActivityRequest(
        unit=offer.unit,
        kind=not_none(template.kind),
        title=describe_offer(session, offer).title,
        mode="remote" if offer.link else "physical",
        place=offer.place,
        link=offer.link,
        starts_at=offer.starts_at,
        ends_at=offer.ends_at,
        open=True,
        template_id=offer.template_id,
    )
    created = plan_activity(session, tree, request)
    # `created.value` is not attached to the session, so changes to it would not be saved.
    return get_activity(session, created.value.id)


def _make_member_host(session: Session, tree: Tree, activity: Activity, offer: HostOffer) -> None:
    activity.is_hosted = True
    activity.leader_id = offer.member_id
    activity.leader_answer = "accepted"
    if offer.leader_is_public:
        activity.leader_is_public = True
        activity.leader_notice_version = offer.notice_version
    # The member may have left, or moved to another branch, since making the offer.
    check_leader(session, tree, activity)


def cancel_hosted_by(session: Session, member_ids: Collection[UUID]) -> None:
    """Cancel the upcoming activities that these members host. Those who signed up are mailed."""
    for activity in lock_hosted_by(session, member_ids):
        cancel_activity(session, activity, "no_leader")


def lock_hosted_by(session: Session, member_ids: Collection[UUID]) -> Sequence[Activity]:
    """Lock the upcoming activities that these members host.

    If the host has declined, an activity is upcoming only because an officer restored it without
    them, so it is left alone.
    """
    hosted = select(Activity).where(
        Activity.leader_id.in_(member_ids),
        Activity.is_hosted,
        Activity.leader_answer != "declined",
        stage_conditions()["upcoming"],
    )
    return session.scalars(hosted.order_by(Activity.id).with_for_update()).all()


def expire_offers(session: Session) -> None:
    """Delete the expired offers. An offer that nobody has answered counts as declined."""
    lock_merges(session)
    expired = select(HostOffer).where(HostOffer.expires_at <= clock.now())
    offers = take_batch(session, expired.with_for_update(skip_locked=True), id_column=HostOffer.id)
    for offer in offers:
        if offer.answer is None and not has_left(session, offer.member_id):
            _announce_declined(session, offer)
        session.delete(offer)


def _announce_declined(session: Session, offer: HostOffer) -> None:
    day = clock.day_of(offer.starts_at)
    outbox.append(
        session,
        MailRequested(kind="host_declined", to_ids=[offer.member_id], unit=offer.unit, day=day),
    )
