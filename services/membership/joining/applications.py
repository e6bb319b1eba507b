"""The public form for joining. `register/admissions.py` makes members of the applicants.

Only the confirmed address, or an earlier form's key, identifies an applicant. Anybody can type a
stranger's name and number, and must not learn that they are a member, or get their history.
"""

from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import Annotated, Literal, TypedDict
from uuid import UUID

from marshmallow import ValidationError
from sqlalchemy import ColumnElement, LargeBinary, String, delete, exists, func, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.correspondence.languages import DEFAULT_LANGUAGE, Language
from infra.correspondence.recipients import ApplicantLetter, Recipient
from infra.database import Base, Instant, advisory_lock, insert_ignore
from infra.database.paging import page
from infra.database.queries import get_row, is_within
from infra.errors import Conflict, NotFound, TooManyRequests
from infra.events import outbox
from infra.ids import new_id
from infra.organisation.tree import Tree, check_open_unit
from infra.organisation.units import load_tree
from infra.security.caller import Caller
from infra.security.mailed_codes import MAX_ATTEMPTS, TypedCode, format_code
from infra.security.url_keys import digest
from infra.validation.fields import Text, UnitCode
from infra.validation.query_strings import UnitPageQuery
from services.membership.events import MembershipFact
from services.membership.joining.interest_form import Key
from services.membership.joining.prospects.models import InterestKey, Prospect
from services.membership.joining.prospects.queries import without_members
from services.membership.member_details.attempts import mailbox_of
from services.membership.member_details.formats import Email, Phone, fold_name
from services.membership.member_details.identities import (
    NameWord,
    ProspectNameWord,
    blocks,
    caller_unit,
    lock_identities,
    mark_of_first_name,
)
from services.membership.member_details.member import HOME_KINDS, Member
from services.membership.member_details.vault import Vault

CODE_LIFETIME = timedelta(minutes=30)

RETENTION = {
    "unconfirmed": timedelta(days=1),
    "waiting": timedelta(days=90),
    "joined": timedelta(days=1),
    "declined": timedelta(days=7),
}
"""How long an application is kept in each status. The limits count the forms of the last day."""


FORMS_LOCK = 20261249

MAX_DAILY_MAILS = 3

MAX_UNCONFIRMED_PER_CLIENT = 100
"""Confirmed forms don't count, so a whole meeting can join from one network address."""


MAX_UNCONFIRMED_PER_UNIT = 500
MAX_PER_CLIENT_IN_FULL_UNIT = 3
"""A full unit stays open to clients with few forms, so that a robot cannot close it to others."""


MAX_DAILY_JOINS_PER_CLIENT = 100
"""Further applicants wait for a registrar, since a robot can have any number of mailboxes."""


RETRY_SECONDS = 3600


class Details(TypedDict):
    """What the applicant sent, stored as encrypted JSON. `interest_key` is a hexadecimal digest."""

    name: str
    email: str
    phone: str | None
    language: Language
    source: str
    interest_key: str | None


class Application(Base):
    """A form from somebody who wants to join. A new member gets its id, and so its access log.

    `key_digest` is the hash of the key with which the browser confirms it. `personal` holds the
    Details until the applicant has joined. `mailbox_mark` is a blind index of the mailbox that got
    the code, and None if no mail was sent. `client_mark` is one of the sender's network address,
    and is kept for a day. An erasure finds the form by `email_mark` and `first_name_mark`.
    """

    __tablename__ = "application"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    key_digest: Mapped[bytes] = mapped_column(LargeBinary, unique=True, index=True)
    unit: Mapped[str] = mapped_column(String(64), index=True)
    status: Mapped[str] = mapped_column(String(12))
    personal: Mapped[bytes | None] = mapped_column(LargeBinary)
    email_mark: Mapped[bytes | None] = mapped_column(LargeBinary)
    first_name_mark: Mapped[bytes | None] = mapped_column(LargeBinary)
    mailbox_mark: Mapped[bytes | None] = mapped_column(LargeBinary, index=True)
    client_mark: Mapped[bytes | None] = mapped_column(LargeBinary, index=True)
    attempts: Mapped[int]
    sent_at: Mapped[datetime] = mapped_column(Instant)
    expires_at: Mapped[datetime] = mapped_column(Instant)

    @classmethod
    def before_lock(cls, session: Session) -> None:
        lock_identities(session)

    @property
    def attempts_left(self) -> int:
        return MAX_ATTEMPTS - self.attempts if clock.now() < self.sent_at + CODE_LIFETIME else 0

    def set_status(self, status: str) -> None:
        self.status, self.expires_at = status, clock.now() + RETENTION[status]
        if status == "joined":
            self.personal = self.email_mark = self.first_name_mark = None


class JoiningSettings(Base):
    """The party's rule for joining. There is one row, or none if it was never changed."""

    __tablename__ = "joining_settings"

    id: Mapped[int] = mapped_column(primary_key=True)
    needs_approval: Mapped[bool]


@dataclass(frozen=True, kw_only=True)
class JoiningRequest:
    """A person's own request to join. The page generates `key`, and confirms the form with it.

    `interest_key` is the key of an earlier `POST /interest`. It proves that this is that prospect,
    if it is the prospect's only form.
    """

    key: Key
    unit: UnitCode
    name: Annotated[str, Text(high=100)]
    email: Email
    phone: Phone | None = None
    language: Language = DEFAULT_LANGUAGE
    consent: bool
    source: Literal["digital", "conversation"] = "digital"
    interest_key: Key | None = None

    def __post_init__(self) -> None:
        if not self.consent:
            raise ValidationError("The person must agree that this is stored.", "consent")


@dataclass(frozen=True, kw_only=True)
class JoiningResponse:
    """An empty object, so that the response does not reveal whether the person is a member."""


@dataclass(frozen=True, kw_only=True)
class ConfirmationRequest:
    key: Key
    code: TypedCode


@dataclass(frozen=True, kw_only=True)
class DecisionRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class ApplicationStatus:
    """A `waiting` application needs a registrar's decision."""

    status: Literal["waiting", "joined", "declined"]


@dataclass(frozen=True, kw_only=True)
class KnownMember:
    """A member with the applicant's address: the same person, or somebody who shares it."""

    member_id: UUID
    relation: Literal["member", "former_member", "same_address"]


@dataclass(frozen=True, kw_only=True)
class Applicant:
    """`known` is null unless the caller can see a member with the address."""

    name: str
    email: str
    phone: str | None
    known: KnownMember | None


@dataclass(frozen=True, kw_only=True)
class ApplicationResponse:
    """`applicant` is null without an `X-Purpose` header."""

    id: UUID
    unit: UnitCode
    unit_name: str
    sent_on: date
    applicant: Applicant | None


@dataclass(frozen=True, kw_only=True)
class ApplicationsResponse:
    """A page of applications, and the `total` of all pages."""

    items: list[ApplicationResponse]
    next: str | None
    total: int


@dataclass(frozen=True, kw_only=True)
class JoiningRule:
    """With `needs_approval`, nobody joins by the public form until a registrar approves."""

    needs_approval: bool


@dataclass(frozen=True, kw_only=True)
class ApplicationSubmitted(MembershipFact, subject="application/{application_id}"):
    """Somebody sent the form for joining, and waits for a mail. It is unverified: count nothing."""

    application_id: UUID


@dataclass(frozen=True, kw_only=True)
class ApplicationDeclined(MembershipFact, subject="application/{application_id}"):
    """A registrar declined a confirmed application for membership."""

    application_id: UUID


def submit_form(
    session: Session, tree: Tree, vault: Vault, request: JoiningRequest, client: str
) -> None:
    """Store a form, and ask for its mail. The call is idempotent, and never looks at the register.

    A form beyond its mailbox's limit is stored like any other, but gets no mail. An error would
    tell a stranger that the address has been used here.
    """
    details = Details(
        name=request.name,
        email=request.email,
        phone=request.phone,
        language=request.language,
        source=request.source,
        interest_key=digest(request.interest_key).hex() if request.interest_key else None,
    )
    advisory_lock(session, FORMS_LOCK)
    if stored := lock_by_key(session, request.key):
        if stored.unit != request.unit or details_of(vault, stored) not in (details, {}):
            message = "The key belongs to another form. Send a new key."
            raise Conflict(message, {"key": [message]})
        return
    check_open_unit(tree, request.unit, HOME_KINDS)
    client_mark = vault.index("client", client)
    check_unconfirmed_limits(session, request.unit, client_mark)
    application = Application(
        id=new_id(),
        key_digest=digest(request.key),
        unit=request.unit,
        personal=vault.encrypt(details),
        email_mark=_email_mark(vault, details),
        first_name_mark=mark_of_first_name(vault, request.name),
        mailbox_mark=free_mailbox_mark(session, vault, request.email),
        client_mark=client_mark,
        attempts=0,
        sent_at=clock.now(),
    )
    application.set_status("unconfirmed")
    session.add(application)
    if application.mailbox_mark:
        outbox.append(session, ApplicationSubmitted(application_id=application.id))


def check_application(caller: Caller, tree: Tree, application: Application) -> None:
    """Raise unless the caller may decide on the application."""
    caller.must_reach(tree, application.unit)
    if application.status == "unconfirmed":
        raise NotFound("There is no such application.")


def decline(session: Session, application: Application) -> None:
    if application.status == "joined":
        raise Conflict("The applicant has joined. End the membership instead.")
    if application.status == "waiting":
        application.set_status("declined")
        outbox.append(session, ApplicationDeclined(application_id=application.id))


def set_approval(session: Session, is_needed: bool) -> None:
    insert_ignore(session, JoiningSettings, [{"id": 1, "needs_approval": is_needed}])
    session.get_one(JoiningSettings, 1).needs_approval = is_needed


def delete_expired(session: Session) -> None:
    session.execute(delete(Application).where(Application.expires_at <= clock.now()))
    is_old = Application.sent_at <= clock.now() - RETENTION["unconfirmed"]
    marked = update(Application).where(is_old, Application.client_mark.is_not(None))
    session.execute(marked.values(client_mark=None))


def erase_applications(session: Session, person: Member | Prospect) -> None:
    """Empty the forms with the person's address and first name. Relatives share addresses.

    Forms outside the caller's unit stay, or an invented record could cancel anybody's.
    An emptied form is like one whose code was never entered, so it still counts for the limits.
    """
    if person.email_mark is None:
        return
    names = select(NameWord.mark).filter_by(member_id=person.id)
    if isinstance(person, Prospect):
        names = select(ProspectNameWord.mark).filter_by(prospect_id=person.id)
    forms = update(Application).filter_by(email_mark=person.email_mark)
    if top := caller_unit():
        forms = forms.where(is_within(Application.unit, load_tree(session), top))
    session.execute(
        forms.where(Application.first_name_mark.in_(names)).values(
            personal=None,
            email_mark=None,
            first_name_mark=None,
            status="unconfirmed",
            attempts=MAX_ATTEMPTS,
            expires_at=clock.now() + RETENTION["unconfirmed"],
        )
    )


def lock_by_key(session: Session, key: str) -> Application | None:
    query = select(Application).where(Application.key_digest == digest(key))
    return session.scalar(query.with_for_update())


def check_unconfirmed_limits(session: Session, unit: str, client_mark: bytes) -> None:
    """Raise TooManyRequests if the client has too many unconfirmed forms in a day."""
    is_open = Application.status == "unconfirmed"
    is_full = (
        _count_recent_forms(session, is_open & (Application.unit == unit))
        >= MAX_UNCONFIRMED_PER_UNIT
    )
    limit = MAX_PER_CLIENT_IN_FULL_UNIT if is_full else MAX_UNCONFIRMED_PER_CLIENT
    if _count_recent_forms(session, is_open & (Application.client_mark == client_mark)) >= limit:
        error = TooManyRequests("Too many forms are unconfirmed. Try again tomorrow.")
        error.headers["Retry-After"] = str(RETRY_SECONDS)
        raise error


def has_too_many_joins(session: Session, client_mark: bytes | None) -> bool:
    has_joined = (Application.client_mark == client_mark) & (Application.status == "joined")
    return _count_recent_forms(session, has_joined) >= MAX_DAILY_JOINS_PER_CLIENT


def free_mailbox_mark(session: Session, vault: Vault, email: str) -> bytes | None:
    """Return the mailbox's blind index, or None if it has had its mails for the day."""
    mark = vault.index("mailbox", mailbox_of(email))
    return (
        mark
        if _count_recent_forms(session, Application.mailbox_mark == mark) < MAX_DAILY_MAILS
        else None
    )


def _count_recent_forms(session: Session, where: ColumnElement[bool]) -> int:
    is_recent = Application.sent_at > clock.now() - RETENTION["unconfirmed"]
    return session.scalars(select(func.count()).where(where, is_recent)).one()


def find_member(
    session: Session, tree: Tree, vault: Vault, application: Application
) -> KnownMember | None:
    """Return the closest match among the members with the address whom the caller can see.

    A namesake whom an unrelated unit entered could be invented, and only shares the address.
    """
    details = details_of(vault, application)
    query = select(Member).where(Member.email_mark == _email_mark(vault, details))
    top = caller_unit()
    members = [
        member
        for member in session.scalars(query.order_by(Member.id))
        if top is None or tree.within(member.unit, top)
    ]
    name = fold_name(details["name"])
    namesakes = [each for each in members if fold_name(_name(vault, each.personal)) == name]
    for member in namesakes:
        if member.status == "member" and blocks(tree, member, application.unit):
            return KnownMember(member_id=member.id, relation="member")
    for member in namesakes:
        if member.status == "left":
            return KnownMember(member_id=member.id, relation="former_member")
    for member in members:
        if member.status in ("member", "left"):
            return KnownMember(member_id=member.id, relation="same_address")
    return None


def find_prospect(session: Session, vault: Vault, details: Details) -> Prospect | None:
    """Lock and return the applicant's earliest prospect record.

    Relatives share addresses and phones, so the first name must be the same too.

    Anybody who knows a prospect's details can add a form to their record. So a key counts only if
    the record has nothing from another form, or from an officer's registration.
    """
    is_same = Prospect.email_mark == _email_mark(vault, details)
    if key := details["interest_key"]:
        is_own = InterestKey.digest == bytes.fromhex(key)
        sent = select(InterestKey.prospect_id).where(is_own)
        has_others = exists().where(InterestKey.prospect_id == Prospect.id, ~is_own)
        is_same |= Prospect.id.in_(sent) & ~has_others & ~Prospect.confirmed
    query = select(Prospect).where(is_same, Prospect.personal.is_not(None)).order_by(Prospect.id)
    first_name = fold_name(details["name"]).split()[:1]
    prospects = [
        each
        for each in session.scalars(query.with_for_update()).all()
        if fold_name(_name(vault, each.personal)).split()[:1] in (first_name, [])
        and without_members(session, [each.id])
    ]
    return min(prospects, key=lambda each: each.registered_on, default=None)


def _email_mark(vault: Vault, details: Details) -> bytes:
    return vault.index("email", details["email"].casefold())


def _name(vault: Vault, personal: bytes | None) -> str:
    return str(vault.decrypt(personal or b"").get("name") or "")


def needs_approval(session: Session) -> bool:
    return bool(session.scalar(select(JoiningSettings.needs_approval)))


def details_of(vault: Vault, application: Application) -> Details:
    details: Details = vault.decrypt(application.personal or b"")
    return details


def code_of(vault: Vault, application_id: UUID) -> str:
    """Derive the code from the id with a secret key, so that it is stored nowhere."""
    return format_code(vault.index("joining.code", str(application_id)))


def letter_to(session: Session, tree: Tree, vault: Vault, application_id: UUID) -> ApplicantLetter:
    """Return the address, and the code unless the applicant is a member or was declined."""
    application = get_row(session, Application, application_id)
    is_open = application.status == "unconfirmed" and application.attempts_left > 0
    if not (is_open or application.status == "declined"):
        raise NotFound("The application needs no mail any more.")
    details = details_of(vault, application)
    known = find_member(session, tree, vault, application)
    relation = known.relation if known else None
    recipient = Recipient(
        person_id=application.id,
        unit=application.unit,
        # Anybody can type a name into the form, so no message repeats it.
        first_name=None,
        email=details["email"],
        address_id=application.id,
        language=details["language"],
    )
    code = code_of(vault, application.id) if is_open and relation != "member" else None
    return ApplicantLetter(recipient=recipient, code=code, is_shared=relation == "same_address")


def list_waiting(
    session: Session, tree: Tree, vault: Vault | None, query: UnitPageQuery
) -> ApplicationsResponse:
    """Return a page of the waiting applications, oldest first. Without a vault, it names nobody."""
    where = (
        Application.status == "waiting",
        is_within(Application.unit, tree, query.unit),
    )
    waiting = page(
        session, select(Application).where(*where), (Application.id,), query, ascending=True
    )
    items = [
        ApplicationResponse(
            id=each.id,
            unit=each.unit,
            unit_name=tree.check_known(each.unit).name,
            sent_on=clock.day_of(each.sent_at),
            applicant=_applicant(session, tree, vault, each) if vault else None,
        )
        for each in waiting.items
    ]
    total = session.scalars(select(func.count()).where(*where)).one()
    return ApplicationsResponse(items=items, next=waiting.next, total=total)


def _applicant(session: Session, tree: Tree, vault: Vault, application: Application) -> Applicant:
    details = details_of(vault, application)
    return Applicant(
        name=details["name"],
        email=details["email"],
        phone=details["phone"],
        known=find_member(session, tree, vault, application),
    )
