"""The routes with which officers register, list and correct prospects, and record their answers.

An *ask* is one call or talk in which a prospect was asked to join. The public form by which people
register themselves is in `joining/entrypoints.py`.
"""

from functools import partial
from operator import attrgetter
from typing import Annotated

from sqlalchemy.orm import Session

from infra.database import Created
from infra.database.paging import Page
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree
from infra.service import http, timer
from infra.transport.api.arguments import UNLOCKED
from infra.validation.schema import UNSET, EmptyRequest, from_attributes, not_none, provided_fields
from services.membership.dependencies import EntrypointsBase, LockedTree
from services.membership.joining.prospects import (
    corrections,
    queries,
    retention,
    schemas,
    submissions,
    use_cases,
)
from services.membership.joining.prospects.asks import RecruitmentContact, replace_ask, void_ask
from services.membership.joining.prospects.models import PERSONAL_FIELDS, Prospect
from services.membership.joining.prospects.queries import (
    check_prospect,
    find_same_members,
    list_prospects_to_contact,
    without_members,
)
from services.membership.member_details.access_log import log_access
from services.membership.member_details.permissions import OptionalPurpose, RequiredPurpose
from services.membership.member_details.queries import list_in_union
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import contact_of
from services.membership.register.expelled_prospects import report_if_expelled

REGISTERING = "Registering a prospect"
"""The purpose that the access log shows, since the route asks the caller for none."""

DELETE_BATCH_SIZE = 500
"""Prospects deleted per transaction. Small batches avoid blocking requests."""


class ProspectEntrypoints(EntrypointsBase):
    @http(
        "POST",
        "/prospects",
        "membership:prospect",
        response=schemas.ProspectResponse,
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def register_prospect(
        self, session: Session, tree: LockedTree, vault: Vault, body: schemas.ProspectRequest
    ) -> Created[Prospect]:
        """Register a person who agreed to be contacted.

        If the unit has an open prospect with the same first name, and the same e-mail address or
        phone number, that prospect is reused. Always use the `id` from the response.

        Callers without `membership:read` always get a new prospect, so they cannot find out who is
        already registered.
        """
        may_reuse = "membership:read" in self.caller.scopes
        created = use_cases.register_prospect(session, tree, body, vault, may_reuse=may_reuse)
        prospect = created.value
        # The list of prospects hides members. By registering Anna's name and number and then
        # reading the list, a caller learns that she is a member. So the registration goes into her
        # access log.
        revealed_ids = [*find_same_members(session, tree, prospect)]
        if prospect.id != body.id:
            # The response reveals which existing prospect has these contact details.
            revealed_ids.append(prospect.id)
        who = self.caller.subject
        log_access(session, who=who, members=revealed_ids, purpose=REGISTERING, what="duplicate")
        report_if_expelled(session, tree, vault, prospect)
        return created

    @http("GET", "/prospects", "membership:read", in_stable_api=True)
    def list_prospects(
        self, session: Session, tree: Tree, query: schemas.ProspectsQuery, headers: OptionalPurpose
    ) -> Page[schemas.ListedProspect]:
        """List the prospects to contact in a unit and its sub-units, oldest consent first."""
        required_scope = query.scope  # Filtering by trade union needs `membership:personal`.
        view = self.member_view(session, headers.purpose, required_scope)
        read_page = partial(list_prospects_to_contact, session, tree)
        # Trade unions are stored encrypted, so SQL cannot filter by one. `list_in_union` reads a
        # page, and if the query names a trade union, decrypts the page and filters it.
        page = list_in_union(view.vault, query, read_page, encrypted=attrgetter("personal"))
        ids = [prospect.id for prospect in page.items]
        view.log(ids, "list")
        wishes = submissions.wishes_of(session, ids)
        # Opt-outs are stored by person id. A client chooses a prospect's id, and could otherwise
        # read the opt-out of a member in another unit, by giving a prospect that member's id.
        opt_outs = view.opt_outs(without_members(session, ids))
        items = []
        for prospect in page.items:
            contact = UNSET
            if view.vault is not None:  # The caller has stated a purpose.
                contact = contact_of(view.vault.decrypt(prospect.personal or b""))
            items.append(
                from_attributes(
                    schemas.ListedProspect,
                    prospect,
                    contact=contact,
                    wishes=wishes[prospect.id],
                    mail_opted_out=opt_outs.get(prospect.id, UNSET),
                )
            )
        return Page(items, page.next)

    @http("GET", "/prospects/<uuid:prospect_id>", "membership:read", in_stable_api=True)
    def get_prospect(
        self, prospect: Annotated[Prospect, check_prospect]
    ) -> schemas.ProspectResponse:
        """Read a prospect, without personal data."""
        return from_attributes(schemas.ProspectResponse, prospect)

    @http(
        "PATCH",
        "/prospects/<uuid:prospect_id>",
        "membership:welcome",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def change_prospect(
        self,
        session: Session,
        vault: Vault,
        prospect: Annotated[Prospect, check_prospect],
        body: schemas.ProspectPatch,
        headers: RequiredPurpose,
    ) -> schemas.ChangedProspect:
        """Correct a prospect's details. The access log records changes to personal data."""
        corrections.change_prospect(session, vault, prospect, body)
        log = partial(log_access, session, who=self.caller.subject, purpose=headers.purpose)
        if provided_fields(body).keys() & PERSONAL_FIELDS:
            log(members=[prospect.id], what="patch")
        if provided_fields(body).keys() & {"name", "email", "phone"}:
            # As in `register_prospect`, the caller can now tell whether a member has these details.
            tree = self.unit_tree(session)
            log(members=find_same_members(session, tree, prospect), what="duplicate")
            report_if_expelled(session, tree, vault, prospect)
        revision = corrections.prospect_revision(prospect)
        return from_attributes(
            schemas.ChangedProspect,
            prospect,
            revision=revision,
            consent_at=not_none(prospect.consent_at),
        )

    @http(
        "POST",
        "/prospects/<uuid:prospect_id>/asks",
        "membership:welcome",
        response=schemas.AskResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def record_prospect_ask(
        self,
        session: Session,
        prospect: Annotated[Prospect, check_prospect],
        body: schemas.ReplacingAskRequest,
    ) -> Created[RecruitmentContact]:
        """Record that a prospect was asked to join."""
        return replace_ask(session, prospect, body)

    @http(
        "POST",
        "/asks/<uuid:ask_id>/void",
        "membership:welcome",
        response=schemas.ProspectResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def void_prospect_ask(
        self, session: Session, ask: Annotated[RecruitmentContact, UNLOCKED], body: EmptyRequest
    ) -> Prospect:
        """Void a mistaken record that a prospect was asked to join, including their answer."""
        prospect = queries.get_prospect(session, ask.prospect_id, lock=True)
        session.refresh(ask, with_for_update=True)  # An ask is locked after its prospect.
        void_ask(session, prospect, ask)
        return prospect

    @timer(interval=3600, eager=True)
    def delete_old_prospects(self) -> bool:
        """Delete prospects who did not join within the retention period."""
        before = clock.today() - RETENTION.prospects
        with self.database.transaction() as session:
            deleted = retention.delete_old_prospects(session, before, DELETE_BATCH_SIZE)
        # After a full batch, the job runs again at once.
        return deleted == DELETE_BATCH_SIZE
