from dataclasses import dataclass
from datetime import date, timedelta
from typing import Annotated, NotRequired, TypedDict
from uuid import UUID

from sqlalchemy import LargeBinary, String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra import clock
from infra.database.idempotent_create import Replayable
from infra.domain.mailed_codes import MailedCode
from infra.domain.tree import Tree
from infra.errors import Conflict
from infra.validation.fields import Count, UnitCode
from services.membership.events import MembershipFact

RETENTION = timedelta(days=90)
"""How long the signers' details are kept after the petition's last day."""

MAX_PAPER = 1_000_000


class Petition(Replayable):
    """A public demand to a `recipient`, which people can sign. `revision` rises with rewording.

    `online` counts the confirmed signatures, even after their details are deleted, and `paper` the
    signatures on paper. Paper signatures count towards goals on the day `paper_on` in the unit
    `paper_unit`. Both are set once, so that a correction applies to the same day and unit.
    """

    __tablename__ = "petition"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), index=True)
    title: Mapped[str] = mapped_column(String(200))
    text: Mapped[str] = mapped_column(Text)
    recipient: Mapped[str] = mapped_column(String(200))
    revision: Mapped[int]
    opened_on: Mapped[date]
    last_day: Mapped[date]
    is_closed_early: Mapped[bool]
    online: Mapped[int]
    paper: Mapped[int]
    paper_on: Mapped[date | None]
    paper_unit: Mapped[str | None] = mapped_column(String(64))
    outcome: Mapped[str | None] = mapped_column(Text)

    @property
    def names_until(self) -> date:
        return self.last_day + RETENTION

    def is_open(self, tree: Tree) -> bool:
        is_over = self.is_closed_early or self.last_day < clock.today()
        return not is_over and tree.check_known(self.unit).open

    def check_open(self, tree: Tree) -> None:
        if not self.is_open(tree):
            raise Conflict("petition_closed", "The petition is closed.")


class SignerData(TypedDict):
    """What a signer sent, stored as encrypted JSON. `via` is removed at the confirmation."""

    name: str
    email: str
    may_contact: bool
    language: str
    via: NotRequired[str | None]


class Signature(MailedCode):
    """A signature form. Once confirmed, it counts on the day `signed_on` in the unit `counted_in`.

    `personal` holds the encrypted SignerData. `token_digest` is the hash of the browser's token,
    and `link_digest` of the token in the signer's mail. `mailbox_index` limits each mailbox to one
    signature. Export and erasure find the row by `email_index` and `first_name_index`.
    """

    __tablename__ = "signature"

    petition_id: Mapped[UUID] = mapped_column(index=True)
    personal: Mapped[bytes] = mapped_column(LargeBinary)
    token_digest: Mapped[bytes] = mapped_column(LargeBinary, index=True)
    link_digest: Mapped[bytes] = mapped_column(LargeBinary, index=True)
    mailbox_index: Mapped[bytes] = mapped_column(LargeBinary, index=True)
    email_index: Mapped[bytes] = mapped_column(LargeBinary, index=True)
    first_name_index: Mapped[bytes] = mapped_column(LargeBinary)
    is_mailed: Mapped[bool]
    signed_on: Mapped[date | None]
    counted_in: Mapped[str | None] = mapped_column(String(64))


IS_SIGNED = Signature.signed_on.is_not(None)


@dataclass(frozen=True, kw_only=True)
class SignatureSubmitted(MembershipFact, subject="signature/{signature_id}"):
    """Somebody signed a petition and awaits a mailed code. It is unverified: do not count it."""

    signature_id: UUID


@dataclass(frozen=True, kw_only=True)
class SignaturesCounted(MembershipFact, subject="unit/{unit}"):
    """A unit's count of petition signatures on the day `counted_on` changed by `change`.

    The event names no petition, because that could reveal what a new prospect has signed.
    """

    unit: UnitCode
    counted_on: date
    change: Annotated[int, Count(-MAX_PAPER, MAX_PAPER)]


@dataclass(frozen=True, kw_only=True)
class PetitionOutcomeWritten(MembershipFact, subject="petition/{petition_id}"):
    """An officer wrote what came of a petition. Each event names up to 1,000 signatures to mail."""

    petition_id: UUID
    signature_ids: list[UUID]
