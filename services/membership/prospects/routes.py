from functools import partial
from operator import attrgetter
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.database.queries import get_row
from infra.http import Created, route
from infra.validation.schema import UNSET, from_attributes, provided_fields
from services.membership.assignments.schemas import VoidRequest
from services.membership.interest_form.queries import wishes_of
from services.membership.members.member_view import PersonalDataRoutesBase
from services.membership.personal_data.access_log import log_access
from services.membership.personal_data.contacts import contact_of
from services.membership.personal_data.schemas import OptionalPurpose, RequiredPurpose
from services.membership.personal_data.unions import list_in_union
from services.membership.prospects import queries, schemas, use_cases
from services.membership.prospects.changes import change_prospect, prospect_revision
from services.membership.prospects.contacts import RecruitmentContact, contact_prospect, void_ask
from services.membership.prospects.funnel import recruitment_funnel
from services.membership.prospects.models import PERSONAL_FIELDS, Prospect
from services.membership.prospects.to_contact import list_prospects_to_contact, members_like

REGISTERING = "Registering a prospect"


class ProspectRoutes(PersonalDataRoutesBase):
    @route("POST", "/prospects", "membership:prospect", response=schemas.ProspectResponse)
    def register_prospect(self, body: schemas.ProspectRequest) -> Created[Prospect]:
        """Register a person who agreed to be contacted.

        If the unit has an open prospect with the same e-mail address or phone number, that prospect
        is reused. Always use the `id` from the response.

        Callers without `membership:read` always get a new prospect, so they cannot find out who is
        already registered.
        """
        match = "membership:read" in self.caller.scopes
        vault = self.open_vault()
        with self.transaction_in(body.unit) as (session, tree):
            prospect, new = use_cases.register_prospect(session, tree, body, vault, match=match)
            # Log this as an access. Members are left out of the prospect list, so the caller can
            # infer whether this person is a member.
            same = [*members_like(session, tree, prospect)]
            if prospect.id != body.id:
                # The response reveals which existing prospect has these contact details.
                same.append(prospect.id)
            who = self.caller.subject
            log_access(session, who=who, members=same, purpose=REGISTERING, what="duplicate")
        return Created(prospect, new)

    @route("GET", "/prospects", "membership:read")
    def list_prospects(
        self, query: schemas.ProspectsQuery, headers: OptionalPurpose
    ) -> Page[schemas.ListedProspect]:
        """List the prospects to contact in a unit and its sub-units, oldest consent first."""
        with self.open_view(headers.purpose, query.scope) as view:
            tree = self.authorise_unit(view.session, query.unit)
            read = partial(list_prospects_to_contact, view.session, tree)
            page = list_in_union(view.vault, query, read, attrgetter("personal"))
            ids = [prospect.id for prospect in page.items]
            view.log(ids, "list")
            wishes = wishes_of(view.session, ids)
            items = []
            for prospect in page.items:
                contact = UNSET
                if view.vault is not None:
                    contact = contact_of(queries.decrypt_prospect(view.vault, prospect))
                items.append(
                    from_attributes(
                        schemas.ListedProspect,
                        prospect,
                        contact=contact,
                        wishes=wishes[prospect.id],
                    )
                )
        return Page(items, page.next)

    @route("PATCH", "/prospects/<uuid:prospect_id>", "membership:welcome")
    def change_prospect(
        self, prospect_id: UUID, body: schemas.ProspectPatch, headers: RequiredPurpose
    ) -> schemas.ChangedProspect:
        """Correct a prospect's details. The access log records changes to personal data."""
        vault = self.open_vault()
        with self.database.transaction() as session:
            prospect = self._get_prospect(session, prospect_id, lock=True)
            change_prospect(session, vault, prospect, body)
            log = partial(log_access, session, who=self.caller.subject, purpose=headers.purpose)
            if provided_fields(body).keys() & PERSONAL_FIELDS:
                log(members=[prospect.id], what="patch")
            if body.email or body.phone:
                # The prospect leaves the list if these are a member's, which reveals the member.
                same = members_like(session, self.unit_tree(session), prospect)
                log(members=same, what="duplicate")
        revision = prospect_revision(prospect)
        return from_attributes(schemas.ChangedProspect, prospect, revision=revision)

    @route(
        "POST",
        "/prospects/<uuid:prospect_id>/asks",
        "membership:welcome",
        response=schemas.AskResponse,
    )
    def record_prospect_ask(
        self, prospect_id: UUID, body: schemas.AskRequest
    ) -> Created[RecruitmentContact]:
        """Record that a prospect was asked to join."""
        with self.database.transaction() as session:
            self._get_prospect(session, prospect_id, lock=True)
            return Created(*contact_prospect(session, prospect_id, body))

    @route(
        "POST", "/asks/<uuid:ask_id>/void", "membership:welcome", response=schemas.ProspectResponse
    )
    def void_prospect_ask(self, ask_id: UUID, body: VoidRequest) -> Prospect:
        """Void an ask that was recorded by mistake. A prospect who declined in it is reopened."""
        with self.database.transaction() as session:
            ask = get_row(session, RecruitmentContact, ask_id, lock=True)
            prospect = self._get_prospect(session, ask.prospect_id, lock=True)
            void_ask(session, prospect, ask)
        return prospect

    @route("GET", "/funnel", "membership:read")
    def get_funnel(self, query: schemas.FunnelQuery) -> schemas.FunnelResponse:
        """Show how many prospects in a unit and its sub-units were asked, joined or declined."""
        with self.read_only_in(query.unit) as (session, tree):
            return recruitment_funnel(session, tree, query.unit, query.first_day, query.last_day)

    def _get_prospect(self, session: Session, prospect_id: UUID, *, lock: bool = False) -> Prospect:
        prospect = queries.get_prospect(session, prospect_id, lock=lock)
        self.caller.must_reach(self.tree.get(session), prospect.unit)
        return prospect
