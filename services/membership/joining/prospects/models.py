"""The tables of prospects, and of the public interest forms that they have sent.

A prospect starts as `registered`, is `asked` after the first call, and ends as `joined` or
`declined`. Erasing a prospect clears the personal data, but keeps the row for the statistics.
"""

from datetime import date, datetime
from typing import TypedDict
from uuid import UUID

from sqlalchemy import (
    JSON,
    ColumnElement,
    ColumnExpressionArgument,
    LargeBinary,
    String,
    exists,
    false,
)
from sqlalchemy.ext.hybrid import hybrid_property
from sqlalchemy.orm import Mapped, mapped_column

from infra.core.errors import Conflict, NotFound
from infra.database import Base, UtcDateTime
from infra.domain.date_checks import check_not_before, check_not_future
from services.membership.member_details.vault import UnionData

STATUSES = ("registered", "asked", "joined", "declined")
OPEN_STATUSES = ("registered", "asked")
DELETED = "deleted"
"""The status of a deleted prospect.

Statistics still count the row, but the API treats it as not found.
"""


WITHDRAWN = "withdrawn"
"""The status of a prospect whose public form submissions were withdrawn or discarded as spam.

It works like DELETED, but statistics do not count the prospect.
"""


ANSWERS = ("joined", "declined", "later")
WISHES = ("know_more", "come", "join")
"""The choices on the public page, weakest first: learn more, come along, or join."""


UNENCRYPTED_FIELDS = ("unit", "source", "interests", "conversation_id", "activity_id")
"""The fields of a registration that are stored in columns of the same names."""


class BirthYearData(TypedDict):
    year: int
    consent_at: str


class ProspectData(TypedDict, total=False):
    """A prospect's personal data, stored as encrypted JSON. It is empty once they have joined."""

    name: str | None
    email: str | None
    phone: str | None
    union: UnionData | None
    birth_year: BirthYearData | None
    language: str | None


PERSONAL_FIELDS = tuple(ProspectData.__annotations__)


class Prospect(Base):
    """A person who agreed to be contacted about membership."""

    __tablename__ = "prospect"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    counted_in: Mapped[str | None] = mapped_column(String(64))
    """The prospect's original unit, if that unit has since been merged into `unit`."""
    status: Mapped[str] = mapped_column(String(10))
    source: Mapped[str] = mapped_column(String(20))
    # The day of the first consent.
    registered_on: Mapped[date]
    # The day of the latest consent or ask, from which the retention period runs.
    heard_on: Mapped[date]
    consent_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    notice_version: Mapped[int | None]
    """The privacy notice shown at `consent_at`, or None if an officer recorded that consent."""
    interests: Mapped[list[str]] = mapped_column(JSON)
    conversation_id: Mapped[UUID | None]
    activity_id: Mapped[UUID | None]
    # How many times the prospect was asked to join, including calls that nobody answered.
    asks: Mapped[int]
    # The days of the first and the latest ask, and the answer to the latest.
    asked_on: Mapped[date | None]
    last_asked_on: Mapped[date | None]
    answer: Mapped[str | None] = mapped_column(String(10))
    declined_on: Mapped[date | None]
    joined_on: Mapped[date | None]
    member_id: Mapped[UUID | None]
    # The member whose personal link the prospect followed.
    invited_by: Mapped[str | None] = mapped_column(String(64))
    # The strongest of the WISHES in the prospect's interest forms, or None if there is no form.
    wish: Mapped[str | None] = mapped_column(String(10))
    # A prospect from the interest form was also registered by an officer, or by signing a petition.
    # Withdrawing the form then keeps the prospect. This is unrelated to a form's `confirmed_at`.
    confirmed: Mapped[bool] = mapped_column(default=False, server_default=false())
    # The e-mail address comes only from the interest form, or a relative has unsubscribed it.
    # Mailings then need a confirmed form.
    has_unverified_email: Mapped[bool] = mapped_column(default=False, server_default=false())
    # The encrypted ProspectData, until the prospect joins or is erased.
    personal: Mapped[bytes | None] = mapped_column(LargeBinary)
    # A hash of the request that registered the prospect, by which a replay is recognised.
    digest: Mapped[bytes | None] = mapped_column(LargeBinary)
    email_index: Mapped[bytes | None] = mapped_column(LargeBinary)
    phone_index: Mapped[bytes | None] = mapped_column(LargeBinary)
    mailbox_index: Mapped[bytes | None] = mapped_column(LargeBinary)
    first_name_index: Mapped[bytes | None] = mapped_column(LargeBinary)

    @hybrid_property
    def from_public_form(self) -> bool:
        """Whether the prospect has an interest form that is not withdrawn."""
        return self.wish is not None

    @from_public_form.inplace.expression
    @classmethod
    def _from_public_form(cls) -> ColumnElement[bool]:
        return cls.wish.is_not(None)

    def ask(self, asked_on: date, answer: str | None) -> None:
        """Record that the prospect was asked to join.

        The stored answer is replaced, unless it has a later date than the new answer.
        """
        if self.status not in OPEN_STATUSES:
            raise Conflict("prospect_joined_or_declined", "The prospect has joined or declined.")
        check_not_future("asked_on", asked_on)
        check_not_before("asked_on", asked_on, self.registered_on, "the consent")
        self.status = "asked"
        self.asks = self.asks + 1
        self.asked_on = min(self.asked_on or asked_on, asked_on)
        self.heard_on = max(self.heard_on, asked_on)
        if self.last_asked_on is None or asked_on >= self.last_asked_on:
            self.last_asked_on = asked_on
            self.answer = answer
            if answer == "declined":
                self.decline(asked_on)

    def check_not_joined(self) -> None:
        if self.status == "joined":
            raise Conflict(
                "already_joined", "The prospect has joined. Export or erase the member instead."
            )

    def check_not_deleted(self) -> None:
        if self.status in (DELETED, WITHDRAWN):
            raise NotFound("There is no such prospect.")

    def decline(self, declined_on: date) -> bool:
        """Mark the prospect as declined.

        Returns False if the prospect is already marked as declined with the same date.
        """
        if self.status == "declined" and self.declined_on == declined_on:
            return False
        if self.status not in OPEN_STATUSES:
            raise Conflict(
                "prospect_joined_or_declined",
                "The prospect has joined, or declined on another day.",
            )
        check_not_future("declined_on", declined_on)
        first_day = self.last_asked_on or self.registered_on
        check_not_before("declined_on", declined_on, first_day, "the consent or the latest ask")
        self.status = "declined"
        self.declined_on = declined_on
        return True


VOUCHED_CONDITION = Prospect.confirmed | ~Prospect.from_public_form
"""SQL condition: an officer, a system or a confirmed signature has registered the prospect."""


class InterestSubmission(Base):
    """One submission of the public interest form.

    The sender gets a secret token for withdrawing the submission. `digest` is the hash of that
    token. `person_index` is a blind index that matches later submissions by the same person.

    A prospect's submissions for the same activity share a `signup_id`. This row is deleted when the
    prospect is erased. When they join, it is kept only if it has a sign-up that can be withdrawn.

    `wants_mail` asks for mailings. Anybody can tick that box, so the request counts as consent only
    from `confirmed_at`, when the owner of the e-mail address used the link that was mailed to it.
    The form showed the privacy notice `notice_version`, and the link `confirmed_notice_version`.
    """

    __tablename__ = "interest_token"

    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    prospect_id: Mapped[UUID] = mapped_column(index=True)
    person_index: Mapped[bytes] = mapped_column(LargeBinary, index=True)
    sent_at: Mapped[datetime] = mapped_column(UtcDateTime, index=True)
    wish: Mapped[str] = mapped_column(String(10))
    conversation_id: Mapped[UUID | None]
    activity_id: Mapped[UUID | None]
    series: Mapped[bool] = mapped_column(default=False)
    signup_id: Mapped[UUID | None]
    wants_mail: Mapped[bool] = mapped_column(default=False)
    confirmed_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    notice_version: Mapped[int | None]
    confirmed_notice_version: Mapped[int | None]
    # The form had the prospect's whole name, and not only their first name or contact details.
    has_same_name: Mapped[bool] = mapped_column(default=False, server_default=false())
    # The prospect had no phone number before this form.
    added_phone: Mapped[bool] = mapped_column(default=False, server_default=false())
    # The owner of the prospect's e-mail address has confirmed the form. See `proven_forms.py`.
    is_proven: Mapped[bool] = mapped_column(default=False, server_default=false())
    # The prospect that the form had until it was proven, and whose id is in the mailed links.
    merged_from: Mapped[UUID | None]


def has_form_condition(form_condition: ColumnExpressionArgument[bool]) -> ColumnElement[bool]:
    """SQL condition: one of the prospect's interest forms meets `form_condition`."""
    return exists().where(InterestSubmission.prospect_id == Prospect.id, form_condition)
