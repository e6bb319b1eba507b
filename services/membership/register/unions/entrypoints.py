"""The routes that list the union contacts, and record a member's consent to be one."""

from sqlalchemy.orm import Session

from infra.programme.tree import Tree
from infra.service import http
from infra.validation.query_strings import UnitPageQuery
from services.membership.dependencies import EntrypointsBase
from services.membership.member_details.access_log import log_access
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import CONTACTS_SCOPE, RequiredPurpose
from services.membership.member_details.privacy_notice import current_version
from services.membership.member_details.queries import get_own_member
from services.membership.member_details.vault import Vault
from services.membership.register.unions import union_contacts
from services.membership.register.unions.union_contacts import (
    UnionChoice,
    UnionConsent,
    UnionContactsResponse,
)


class UnionContactEntrypoints(EntrypointsBase):
    @http("GET", "/union-contacts", "membership:union")
    def list_union_contacts(
        self,
        session: Session,
        tree: Tree,
        vault: Vault,
        query: UnitPageQuery,
        headers: RequiredPurpose,
    ) -> UnionContactsResponse:
        """List the members who agreed to be contacted about union work, latest first."""
        page = union_contacts.list_union_contacts(session, vault, tree, query)
        ids = [contact.member_id for contact in page.items]
        who = self.caller.subject
        log_access(session, who=who, members=ids, purpose=headers.purpose, what="list")
        return page

    @http(
        "PUT",
        "/members/<uuid:member_id>/union-contact",
        "membership:union",
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def set_union_contact(self, session: Session, member: Member, body: UnionChoice) -> UnionChoice:
        """Record that a member agreed to be contacted about union work, or no longer does.

        Consent reveals the member's contact details, so recording it needs `membership:contacts`.
        """
        if body.agreed:
            self.caller.require(CONTACTS_SCOPE)
        union_contacts.set_union_consent(session, member, agreed=body.agreed)
        return body

    @http("GET", "/me/union-contact", "me")
    def get_my_union_contact(self, session: Session) -> UnionChoice:
        """Show whether the member who has signed in agreed to be contacted about union work."""
        member = get_own_member(session)
        return UnionChoice(agreed=session.get(UnionConsent, member.id) is not None)

    @http("PUT", "/me/union-contact", "me")
    def set_my_union_contact(self, session: Session, body: UnionChoice) -> UnionChoice:
        """Agree to be contacted about union work, or withdraw that consent."""
        member = get_own_member(session, lock=True)
        version = current_version(session)
        union_contacts.set_union_consent(
            session, member, agreed=body.agreed, notice_version=version
        )
        return body
