from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.validation.fields import HEX_ID
from services.membership.addresses.models import AddressChange
from services.membership.addresses.schemas import AddressResponse
from services.membership.assignments.shared_addresses import is_shared
from services.membership.contact_marks.queries import has_bounced
from services.membership.members.models import Member
from services.membership.personal_data.access_log import log_access
from services.membership.personal_data.vault import Vault

APPOINTING = "Appointing to a post"


def read_address(session: Session, vault: Vault, member: Member, who: str) -> AddressResponse:
    """Describe the address, and log the access to the member and to the person who set it."""
    member.check_visible()
    changes = select(AddressChange).where(AddressChange.member_id == member.id)
    latest = changes.order_by(AddressChange.at.desc(), AddressChange.id.desc()).limit(1)
    change = session.scalar(latest)
    subject = (change.who if change else member.registered_by) or ""
    author = session.get(Member, UUID(subject)) if HEX_ID.match(subject) else None
    read, name = {member.id}, None
    if author is not None and author.personal and not author.is_hidden:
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
