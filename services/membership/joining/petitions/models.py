from dataclasses import dataclass
from datetime import date
from typing import Annotated, NotRequired, TypedDict
from uuid import UUID

from sqlalchemy import JSON, ColumnElement, LargeBinary, String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra.core.errors import Conflict
from infra.database.idempotent_create import Editable
from infra.domain.mailed_codes import MailedCode
from infra.domain.pictures import Owner
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree
from infra.validation.fields import StrictInt, UnitCode
from services.membership.events import MembershipEvent
from services.membership.member_details.same_person import same_first_name_condition

MAX_PAPER = 1_000_000


class StoredUpdate(TypedDict):
    """A dated note on a petition's public page. `written_on` has the form YYYY-MM-DD."""

    id: str
    written_on: str
    text: str


class Petition(Editable):
    """A public demand to a `recipient`, which people can sign. Rewording it increases `revision`.

    `online` and `paper` are the numbers of confirmed online signatures and of paper signatures. For
    goals, paper signatures are credited to the day `paper_on` and the unit `paper_unit`. These two
    never change, so that a corrected number replaces the original. `updates` has the newest first.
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
    updates: Mapped[list[StoredUpdate]] = mapped_column(JSON)

    @property
    def picture_owner(self) -> Owner:
        return Owner("petition", self.id, f"/membership/petitions/{self.id}")

    @property
    def names_until(self) -> date:
        return self.last_day + RETENTION.signatures

    def is_open(self, tree: Tree) -> bool:
        is_over = self.is_closed_early or self.last_day < clock.today()
        return not is_over and tree.check_known(self.unit).open

    def check_open(self, tree: Tree) -> None:
        if not self.is_open(tree):
            raise Conflict("petition_closed", "The petition is closed.")


class SignerData(TypedDict):
    """A signer's details, stored encrypted.

    `link_token` is the random token in the link that is mailed to the signer. `via` is a
    recruiter's token, which is kept until the signature is confirmed.
    """

    name: str
    email: str
    may_contact: bool
    language: str
    link_token: str
    notice_version: NotRequired[int | None]
    via: NotRequired[str | None]


class Signature(MailedCode):
    """A signature on a petition. Goals count it on the day `signed_on`, in unit `counted_in`.

    `personal` holds the encrypted SignerData. `token_digest` and `link_digest` are hashes of two
    tokens: one in the signer's browser, and one in a link mailed to them. `mailbox_index` is a hash
    of the petition and the mailbox, and tells who the signer is together with `first_name_index`.
    Only format 3 reads `signer_index`. Export and erasure go by `email_index` and the first name.
    """

    __tablename__ = "signature"

    petition_id: Mapped[UUID] = mapped_column(index=True)
    personal: Mapped[bytes] = mapped_column(LargeBinary)
    token_digest: Mapped[bytes] = mapped_column(LargeBinary, index=True)
    link_digest: Mapped[bytes] = mapped_column(LargeBinary, index=True)
    mailbox_index: Mapped[bytes] = mapped_column(LargeBinary, index=True)
    signer_index: Mapped[bytes] = mapped_column(LargeBinary, index=True)
    email_index: Mapped[bytes] = mapped_column(LargeBinary, index=True)
    first_name_index: Mapped[bytes] = mapped_column(LargeBinary)
    is_mailed: Mapped[bool]
    signed_on: Mapped[date | None]
    counted_in: Mapped[str | None] = mapped_column(String(64))


SIGNED_CONDITION = Signature.signed_on.is_not(None)


def same_signer_condition(mailbox_index: bytes, first_name_index: bytes) -> ColumnElement[bool]:
    """SQL condition: the row is from the same person, and for the same petition."""
    name_condition = same_first_name_condition(Signature, first_name_index)
    return (Signature.mailbox_index == mailbox_index) & name_condition


@dataclass(frozen=True, kw_only=True)
class SignaturesCounted(MembershipEvent, subject="unit/{unit}"):
    """The number of petition signatures that a unit collected on one day went up or down.

    The event names no petition. A signer can become a prospect at the same moment, so a subscriber
    could otherwise tell what that person signed.
    """

    unit: UnitCode
    counted_on: date
    change: Annotated[int, StrictInt(-MAX_PAPER, MAX_PAPER)]
