"""The tokens in a member's link for recruiting friends, and in the links of mail to a prospect.

A token is the person's id, encrypted, so nothing is stored and the token reveals nothing.
"""

from contextlib import suppress
from dataclasses import dataclass
from typing import Annotated, Literal
from uuid import UUID

from cryptography.hazmat.primitives.keywrap import InvalidUnwrap, aes_key_unwrap, aes_key_wrap
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import Text
from services.membership.joining.prospects.models import (
    OPEN_STATUSES,
    WITHDRAWN,
    InterestSubmission,
    Prospect,
)
from services.membership.joining.prospects.schemas import ProspectRequest
from services.membership.joining.prospects.use_cases import register_prospect
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault

Via = Annotated[str | None, Text(max_length=64)]
"""The token from a member's personal recruiting link. An unknown token is ignored."""

LinkPurpose = Literal["invitation", "subscription", "confirmation"]
"""What a prospect's token does: sign up for an activity, agree to mailings, or confirm a sign-up.

Invitations get forwarded, so the token for one purpose does not work for another.
"""


@dataclass(frozen=True, kw_only=True)
class PersonalLink:
    """A member's token for recruiting friends.

    Append `#v=` and the token to the URL of a public page, which then sends it as `via`.
    """

    token: str


def get_link(vault: Vault, member_id: UUID) -> PersonalLink:
    # Hexadecimal, since chat apps cut a final `-` or `_` off a link.
    return PersonalLink(token=aes_key_wrap(_secret(vault), member_id.bytes).hex())


def find_recruiter(session: Session, vault: Vault, via: str | None) -> str | None:
    """Return the id of the current member whose recruiting link has the token `via`, or None."""
    # Links from before a key rotation are accepted. The old key may have leaked, but a forged link
    # only credits a recruiter, and reveals nothing.
    for candidate_vault in (vault, *vault.earlier()):
        with suppress(InvalidUnwrap, ValueError):
            member_id = UUID(
                bytes=aes_key_unwrap(_secret(candidate_vault), bytes.fromhex(via or ""))
            )
            member = _after_merges(session, member_id)
            return str(member.id) if member and member.status == "member" else None
    return None


def create_invitation_token(
    vault: Vault, prospect_id: UUID, email: str, purpose: LinkPurpose = "invitation"
) -> str:
    """Return the token for a link in a mail to a prospect, tied to their e-mail address."""
    content = prospect_id.bytes + _hash_address(vault, email)
    return aes_key_wrap(vault.index("secret", purpose), content).hex()


def _hash_address(vault: Vault, email: str | None) -> bytes:
    # Not casefold(), which would equal two mailboxes that differ by ß and ss.
    return vault.index("link_address", (email or "").lower())[:8]


def lock_invited(
    session: Session, vault: Vault, token: str, purpose: LinkPurpose = "invitation"
) -> Prospect:
    """Lock and return the token's prospect. Raises NotFound unless they may still be contacted.

    Confirming can join the prospect to somebody else's record, and the link must work again then.
    So this follows a merge, and for a link that confirms, also returns a prospect who has joined.
    """
    statuses = OPEN_STATUSES if purpose == "invitation" else (*OPEN_STATUSES, "joined")
    with suppress(InvalidUnwrap, ValueError):
        content = aes_key_unwrap(vault.index("secret", purpose), bytes.fromhex(token))
        prospect = _lock_after_merge(session, UUID(bytes=content[:16]))
        if prospect and prospect.status in statuses:
            person = session.get_one(Member, prospect.member_id) if prospect.member_id else prospect
            email = vault.decrypt(person.personal or b"").get("email")
            if _hash_address(vault, email) == content[16:]:
                return prospect
    raise NotFound(f"`{purpose}_token` is wrong or too old. Sign up with `POST /interest`.")


def _lock_after_merge(session: Session, prospect_id: UUID) -> Prospect | None:
    prospect = session.get(Prospect, prospect_id, with_for_update=True)
    if prospect is None or prospect.status != WITHDRAWN:
        return prospect
    into_ids = select(InterestSubmission.prospect_id).filter_by(merged_from=prospect_id)
    return session.scalar(select(Prospect).where(Prospect.id.in_(into_ids)).with_for_update())


def recruiter_of(session: Session, member: Member) -> UUID | None:
    """Return the id of the member who recruited this member, following any merges, or None."""
    if member.recruited_by:
        recruiter = _after_merges(session, member.recruited_by)
    elif member.invited_by:
        recruiter = _after_merges(session, UUID(member.invited_by))
    else:
        return None
    return recruiter.id if recruiter and recruiter.id != member.id else None


def _after_merges(session: Session, member_id: UUID) -> Member | None:
    member = session.get(Member, member_id)
    while member and member.merged_into:
        member = session.get(Member, member.merged_into)
    return member


def register_confirmed_prospect(
    session: Session,
    tree: Tree,
    vault: Vault,
    *,
    unit: str,
    name: str,
    email: str,
    via: str | None,
    notice_version: int | None = None,
    language: str | None = None,
) -> Prospect:
    """Register a prospect who has confirmed their e-mail address and agreed to be contacted.

    If the person is already a prospect of the unit, that record and its recruiter are kept.
    """
    recruiter = find_recruiter(session, vault, via)
    source = "recruiter" if recruiter else "digital"
    request = ProspectRequest(
        unit=unit, consent_at=clock.now(), source=source, name=name, email=email
    )
    created = register_prospect(
        session,
        tree,
        request,
        vault,
        recruiter=recruiter,
        notice_version=notice_version,
        language=language,
    )
    return created.value


def _secret(vault: Vault) -> bytes:
    return vault.index("secret", "personal_link")
