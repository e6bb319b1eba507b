"""Records the support that a unit has agreed to give a unit below it."""

from dataclasses import dataclass, field
from datetime import date
from typing import Annotated, TypedDict
from uuid import UUID

from sqlalchemy import (
    LargeBinary,
    String,
    func,
    select,
    update,
)
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict
from infra.core.ids import new_id
from infra.database import Base, Created
from infra.database.idempotent_create import create_one, sent_values
from infra.database.paging import Page, page
from infra.database.queries import subtree_condition
from infra.domain.date_checks import check_not_before, check_not_future
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree
from infra.validation.fields import NewId, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.membership.member_details.formats import Note
from services.membership.member_details.permissions import UnitAccessCheck
from services.membership.member_details.vault import Vault
from services.membership.organisation.activity_counts import (
    count_facts,
)


class SupportAgreementText(TypedDict):
    text: str


class SupportAgreement(Base):
    """An agreement to support a unit.

    The `until` column is only the planned end date. The agreement stays open as long as `ended_on`
    is None. `text` is encrypted. `digest` is a hash of the create request, used to detect replays.
    `counted_for` is the parent unit, credited with the support if the creator had access to it.
    """

    __tablename__ = "support_agreement"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    agreed_on: Mapped[date]
    until: Mapped[date]
    text: Mapped[bytes | None] = mapped_column(LargeBinary)
    ended_on: Mapped[date | None]
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    counted_for: Mapped[str | None] = mapped_column(String(64))
    voided: Mapped[bool]

    def end(self, ended_on: date) -> None:
        self._check_not_voided()
        if self.ended_on not in (None, ended_on):
            raise Conflict(
                "already_ended",
                "The support agreement has already ended, on another day. The first day stays.",
            )
        check_not_future("ended_on", ended_on)
        check_not_before("ended_on", ended_on, self.agreed_on, "the agreement was made")
        self.ended_on = ended_on

    def reopen(self) -> None:
        self._check_not_voided()
        self.ended_on = None

    def _check_not_voided(self) -> None:
        if self.voided:
            raise Conflict(
                "support_agreement_voided", "The support agreement was voided. Record a new one."
            )


@dataclass(frozen=True, kw_only=True)
class SupportAgreementRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    agreed_on: date
    until: date
    text: Annotated[str | None, Note(max_length=2000)] = None


@dataclass(frozen=True, kw_only=True)
class SupportAgreementResponse(SupportAgreementRequest):
    """An agreement to support a unit.

    `counted_for` is the parent unit if it made the agreement, and so is credited with giving the
    support. `voided` is true if the agreement was a mistake, and is therefore left out of lists.
    """

    ended_on: date | None
    counted_for: UnitCode | None
    voided: bool


@dataclass(frozen=True, kw_only=True)
class ListedSupportAgreement(SupportAgreementResponse):
    unit_name: str


@dataclass(frozen=True, kw_only=True)
class SupportAgreementEndRequest:
    ended_on: date


def create_support_agreement(
    session: Session,
    tree: Tree,
    request: SupportAgreementRequest,
    vault: Vault,
    can_access: UnitAccessCheck,
) -> Created[SupportAgreement]:
    """Record an agreement to support a unit.

    If the caller has access to the unit's parent, the parent is credited with giving the support.
    This can fulfil one of the parent's commitments.
    """
    agreement = SupportAgreement(
        **vars(request),
        voided=False,
        digest=vault.digest("support_agreement", sent_values(request)),
    )
    agreement.text = (
        None if request.text is None else vault.encrypt(SupportAgreementText(text=request.text))
    )
    unit = tree.get(request.unit)
    if unit and unit.parent is not None and can_access(unit.parent):
        agreement.counted_for = unit.parent

    def check() -> None:
        check_not_future("agreed_on", request.agreed_on)
        check_not_before("until", request.until, request.agreed_on, "the agreement was made")
        tree.check_active_on(request.unit, request.agreed_on)

    created = create_one(
        session, agreement, check=check, is_replay=lambda stored: stored.digest == agreement.digest
    )
    if created.is_new:
        _count_support_agreement(session, created.value, 1)
    return created


def void_support_agreement(session: Session, agreement: SupportAgreement) -> None:
    """Void a locked support agreement, delete its text and undo the parent unit's credit for it."""
    if not agreement.voided:
        agreement.voided = True
        agreement.text = None
        _count_support_agreement(session, agreement, -1)


def delete_expired_notes(session: Session) -> None:
    """Delete the texts of the support agreements that ended, or were planned to end, long ago."""
    ended_on = func.coalesce(SupportAgreement.ended_on, SupportAgreement.until)
    # The retention period for officers' notes on calls also applies to these notes.
    expired_condition = SupportAgreement.text.is_not(None) & (
        ended_on < clock.today() - RETENTION.calls
    )
    session.execute(update(SupportAgreement).where(expired_condition).values(text=None))


def _count_support_agreement(session: Session, agreement: SupportAgreement, change: int) -> None:
    if agreement.counted_for is not None:
        count_facts(
            session, [(agreement.counted_for, "support_agreement", agreement.agreed_on)], change
        )


def decrypt_support_agreement(
    vault: Vault, agreement: SupportAgreement
) -> SupportAgreementResponse:
    text = (
        None
        if agreement.text is None
        else vault.decrypt_as(SupportAgreementText, agreement.text)["text"]
    )
    return from_attributes(SupportAgreementResponse, agreement, text=text)


def list_support_agreements(
    session: Session, tree: Tree, query: UnitPageQuery, vault: Vault
) -> Page[ListedSupportAgreement]:
    """Return the support agreements of a unit and its descendants, latest first."""
    statement = select(SupportAgreement).where(
        subtree_condition(SupportAgreement.unit, tree, query.unit), ~SupportAgreement.voided
    )
    stored = page(session, statement, (SupportAgreement.agreed_on, SupportAgreement.id), query)
    items = [
        from_attributes(
            ListedSupportAgreement,
            decrypt_support_agreement(vault, agreement),
            unit_name=tree.check_known(agreement.unit).name,
        )
        for agreement in stored.items
    ]
    return Page(items, stored.next)
