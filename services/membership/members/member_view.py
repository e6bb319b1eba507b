"""Builds member responses. Personal data requires a stated purpose, which is logged."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any, TypeVar
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import context
from infra.validation.schema import UNSET, from_attributes
from services.membership.checks import Reaches
from services.membership.dependencies import MembershipRoutesBase
from services.membership.members.field_rules import hidden_values
from services.membership.members.identity_indexes import Duplicate
from services.membership.members.models import Member
from services.membership.members.queries import decrypt_member
from services.membership.members.revisions import check_revision, revision_of
from services.membership.members.schemas import MemberResponse, Revised, ShownMemberResponse
from services.membership.personal_data.access_log import log_access
from services.membership.personal_data.contacts import ContactResponse, contact_of
from services.membership.personal_data.scopes import CARING_SCOPES, PERSONAL_SCOPE
from services.membership.personal_data.vault import Vault

Response = TypeVar("Response", bound=MemberResponse)


def describe_member(cls: type[Response], member: Member, **others: Any) -> Response:
    """Build a response of type `cls` for a member.

    Sensitive fields are emptied if the member's identity is hidden from the caller.
    """
    hidden = hidden_values() if member.is_hidden else {}
    if CARING_SCOPES.isdisjoint(context.current().scopes):
        hidden["reason"] = None
    return from_attributes(cls, member, revision=revision_of(member), **others, **hidden)


@dataclass(frozen=True)
class MemberView:
    """Builds member responses, and logs each access to personal data.

    `vault` is None unless the caller may see contact details. The `whole` flag is true if the
    caller may see all other personal data too.
    """

    session: Session
    who: str
    purpose: str | None
    vault: Vault | None
    whole: bool

    def show_members(self, members: Sequence[Member], what: str) -> list[ShownMemberResponse]:
        """Return member responses, with personal data if the caller stated a purpose.

        `what` is the kind of access to record in the access log.
        """
        visible_ids = {member.id for member in members if not member.is_hidden}
        self.log(visible_ids, what)
        responses = []
        for member in members:
            personal = UNSET
            if self.vault is not None and self.whole and member.id in visible_ids:
                details = decrypt_member(self.vault, member)
                personal = {**details, "protected": member.protected}
            responses.append(describe_member(ShownMemberResponse, member, personal=personal))
        return responses

    def contacts(
        self, member_ids: Collection[UUID], reaches: Reaches
    ) -> Mapping[UUID, ContactResponse]:
        """Return the members' contact details by id, and log the access.

        A member's value is UNSET if the caller may not see that member. All values are UNSET if the
        caller gave no purpose for reading personal data.
        """
        contacts = dict.fromkeys(member_ids, UNSET)
        if self.vault is not None:
            query = select(Member.id, Member.unit, Member.personal).where(Member.is_visible())
            for member in self.session.execute(query.where(Member.id.in_(member_ids))):
                if reaches(member.unit):
                    contacts[member.id] = contact_of(self.vault.decrypt(member.personal))
            self.log([each for each, contact in contacts.items() if contact], "list")
        return contacts

    def names(self, member_ids: Collection[UUID], reaches: Reaches) -> Mapping[UUID, str | None]:
        """As `contacts`, but return only the names."""
        contacts = self.contacts(member_ids, reaches)
        return {each: contact.name if contact else UNSET for each, contact in contacts.items()}

    def log(self, ids: Collection[UUID], what: str) -> None:
        """Log the access to these members if the caller stated a purpose."""
        if self.purpose is not None:
            log_access(self.session, who=self.who, members=ids, purpose=self.purpose, what=what)


class PersonalDataRoutesBase(MembershipRoutesBase):
    def lock_unchanged(self, session: Session, member_id: UUID, request: Revised) -> Member:
        """Lock a member whom the caller reaches, and check the request's revision."""
        member = self.get_reachable(session, Member, member_id, lock=True)
        check_revision(member, request.revision)
        return member

    @contextmanager
    def open_view(self, purpose: str | None, scope: str = PERSONAL_SCOPE) -> Iterator[MemberView]:
        """Yield a MemberView with its own database session.

        Personal data is available only if a purpose is given. The caller must then have the given
        scope, and each access is logged.
        """
        who = self.caller.subject
        if purpose is None:
            with self.database.read_only() as session:
                yield MemberView(session, who, None, None, whole=False)
        else:
            self.caller.require(scope)
            vault = self.open_vault()
            whole = PERSONAL_SCOPE in self.caller.scopes
            with self.database.transaction() as session:
                yield MemberView(session, who, purpose, vault, whole)

    @contextmanager
    def log_refusal(self, purpose: str) -> Iterator[None]:
        """Write access log entries if the `with` block raises Duplicate, then re-raise.

        The entries are written in a new transaction, because the request's transaction is rolled
        back.
        """
        try:
            yield
        except Duplicate as duplicate:
            self.log_duplicates([duplicate], purpose)
            raise

    def log_duplicates(self, duplicates: Iterable[Duplicate], purpose: str) -> None:
        """Write an access log entry for each member that these Duplicate errors revealed."""
        ids = {member_id for duplicate in duplicates for member_id in duplicate.member_ids}
        if ids:
            who = self.caller.subject
            with self.database.transaction() as session:
                log_access(session, who=who, members=ids, purpose=purpose, what="duplicate")
