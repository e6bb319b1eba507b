"""Changes of e-mail addresses, which members sign in with."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Annotated, Literal
from uuid import UUID

from sqlalchemy import ColumnElement, ForeignKey, LargeBinary, String, Text, delete, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock, context
from infra.database import Base, Instant
from infra.events import outbox
from infra.ids import new_id
from infra.validation.fields import HEX_ID, Word
from services.membership.events import MembershipFact
from services.membership.member_record.access_log import log_access
from services.membership.member_record.contact_marks import has_bounced
from services.membership.member_record.member import Member
from services.membership.member_record.vault import PersonalData, Vault
from services.membership.posts.holders import is_shared
from services.membership.posts.report_recipients import close_reports

Way = Literal["edit", "import", "merge"]

RETENTION = timedelta(days=14)
"""How long a replaced address is kept. Mail gives up on a message after seven days."""


REQUEST_RETENTION = timedelta(days=1)

APPOINTING = "Appointing to a post"


class AddressChange(Base):
    """A change of a member's e-mail address.

    `who` is the subject of the caller's token, and `way` is `edit`, `import` or `merge`. `former`
    holds the replaced address and the name that went with it, encrypted, while mail may need them.
    """

    __tablename__ = "address_change"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"))
    at: Mapped[datetime] = mapped_column(Instant)
    who: Mapped[str | None] = mapped_column(Text)
    way: Mapped[str] = mapped_column(String(10))
    former: Mapped[bytes | None] = mapped_column(LargeBinary)


class AddressRequest(Base):
    """A member's request for a new address. It waits for the code that is mailed there.

    `wanted` holds the address, encrypted, until it is confirmed or replaced by a newer request.
    """

    __tablename__ = "address_request"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"))
    at: Mapped[datetime] = mapped_column(Instant)
    attempts_left: Mapped[int]
    wanted: Mapped[bytes | None] = mapped_column(LargeBinary)


@dataclass(frozen=True, kw_only=True)
class AddressResponse:
    """A member's e-mail address, and who last set it.

    `is_shared` says that another current member whom the caller can see has the address too.

    `set_in` is `registration` if the address has never changed, and `set_at` is then null.
    `set_by` is the `member` themselves, another `person`, or a `system`, which includes the
    operator. `set_by_name` is null for a system, and for a person who is erased.
    """

    email: str | None
    is_shared: bool
    has_bounced: bool
    set_in: Annotated[str, Word("registration", "edit", "import", "merge")]
    set_at: datetime | None
    set_by: Annotated[str, Word("member", "person", "system")]
    set_by_name: str | None


@dataclass(frozen=True, kw_only=True)
class AddressChanged(MembershipFact, subject="member/{member_id}"):
    """A member's e-mail address was added, replaced or removed after the registration."""

    change_id: UUID
    member_id: UUID
    had_address: bool


@dataclass(frozen=True, kw_only=True)
class AddressRequested(MembershipFact, subject="member/{member_id}"):
    """A member asked for a new e-mail address, and waits for a code there. Nothing has changed."""

    request_id: UUID
    member_id: UUID


def address_of(personal: PersonalData) -> str:
    """Return the address in the form that is compared, or an empty string."""
    return (personal.get("email") or "").casefold()


def record_change(
    session: Session,
    vault: Vault,
    member_id: UUID,
    before: PersonalData,
    after: PersonalData,
    way: Way,
) -> bool:
    """Store and publish the change, and return True, if the two details differ in the address."""
    if address_of(before) == address_of(after):
        return False
    email = before.get("email")
    change = AddressChange(
        id=new_id(),
        member_id=member_id,
        at=clock.now(),
        who=context.current().caller,
        way=way,
        former=vault.encrypt({"name": before["name"], "email": email}) if email else None,
    )
    session.add(change)
    if change.who != str(member_id):
        close_reports(session, member_id, "address")
    # A waiting request could take the account back for the former address's owner.
    session.execute(update(AddressRequest).filter_by(member_id=member_id).values(wanted=None))
    event = AddressChanged(change_id=change.id, member_id=member_id, had_address=bool(email))
    outbox.append(session, event)
    return True


def delete_old_addresses(session: Session) -> None:
    _delete_former(session, AddressChange.at < clock.now() - RETENTION)
    is_old = AddressRequest.at < clock.now() - REQUEST_RETENTION
    session.execute(delete(AddressRequest).where(is_old))


def delete_merged_addresses(session: Session, member_id: UUID) -> None:
    """Remove the addresses that merges replaced. After a wrong merge, they are somebody else's."""
    _delete_former(session, AddressChange.member_id == member_id, AddressChange.way == "merge")


def export_address_changes(
    session: Session, vault: Vault, member_id: UUID
) -> list[Mapping[str, object]]:
    query = select(AddressChange).where(AddressChange.member_id == member_id)
    return [
        {
            "at": each.at,
            "who": each.who,
            "way": each.way,
            "former": vault.decrypt(each.former) if each.former else None,
        }
        for each in session.scalars(query.order_by(AddressChange.at, AddressChange.id))
    ]


def export_address_requests(
    session: Session, vault: Vault, member_id: UUID
) -> list[Mapping[str, object]]:
    query = select(AddressRequest).where(AddressRequest.member_id == member_id)
    return [
        {"at": each.at, "email": vault.decrypt(each.wanted or b"").get("email")}
        for each in session.scalars(query.order_by(AddressRequest.at, AddressRequest.id))
    ]


def erase_address_changes(session: Session, member_id: UUID) -> None:
    session.execute(delete(AddressRequest).where(AddressRequest.member_id == member_id))
    session.execute(delete(AddressChange).where(AddressChange.member_id == member_id))


def _delete_former(session: Session, *conditions: ColumnElement[bool]) -> None:
    changes = update(AddressChange).where(AddressChange.former.is_not(None), *conditions)
    session.execute(changes.values(former=None))


def read_address(session: Session, vault: Vault, member: Member, who: str) -> AddressResponse:
    """Describe the address, and log the access to the member and to the person who set it."""
    changes = select(AddressChange).where(AddressChange.member_id == member.id)
    latest = changes.order_by(AddressChange.at.desc(), AddressChange.id.desc()).limit(1)
    change = session.scalar(latest)
    subject = (change.who if change else member.registered_by) or ""
    author = session.get(Member, UUID(subject)) if HEX_ID.match(subject) else None
    read, name = {member.id}, None
    if author is not None and author.personal:
        read.add(author.id)
        name = vault.decrypt(author.personal)["name"]
    log_access(session, who=who, members=read, purpose=APPOINTING, what="read")
    bounced = select(has_bounced(Member.id, Member.email_mark)).where(Member.id == member.id)
    return AddressResponse(
        email=vault.decrypt(member.personal).get("email"),
        is_shared=is_shared(session, member.id),
        has_bounced=bool(session.scalar(bounced)),
        set_in=change.way if change else "registration",
        set_at=change.at if change else None,
        set_by="system" if author is None else "member" if author.id == member.id else "person",
        set_by_name=name,
    )
