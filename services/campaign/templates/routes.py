from uuid import UUID

from infra.database.paging import Page
from infra.database.queries import get_row
from infra.http import Created, route
from infra.service import Service
from infra.validation.query_strings import Paging
from services.campaign.templates import queries, use_cases
from services.campaign.templates.models import Template, TemplateVersion
from services.campaign.templates.reviews import (
    TemplateReview,
    describe_template,
    describe_with_versions,
    list_reviews,
    review_template,
    with_grades,
)
from services.campaign.templates.schemas import (
    ReviewRequest,
    ReviewResponse,
    ShareRequest,
    TemplateListed,
    TemplateQuery,
    TemplateRequest,
    TemplateResponse,
    TemplatesQuery,
    TemplateWhole,
    VersionRequest,
    VersionResponse,
)


class TemplateRoutes(Service):
    @route("POST", "/templates", "campaign:write")
    def add_template(self, body: TemplateRequest) -> Created[TemplateResponse]:
        """Create a template."""
        with self.transaction_in(body.unit) as (session, tree):
            template, new = use_cases.add_template(session, tree, body)
            return Created(describe_template(session, template), new)

    @route(
        "POST", "/templates/<uuid:template_id>/versions", "campaign:write", response=VersionResponse
    )
    def add_template_version(
        self, template_id: UUID, body: VersionRequest
    ) -> Created[TemplateVersion]:
        """Add a version to a template."""
        with self.database.transaction() as session:
            self.get_reachable(session, Template, template_id, lock=True)
            return Created(*use_cases.add_version(session, template_id, body))

    @route("POST", "/templates/<uuid:template_id>/share", "campaign:write")
    def share_template(self, template_id: UUID, body: ShareRequest) -> TemplateResponse:
        """Let every unit see and use a template."""
        with self.database.transaction() as session:
            self.get_reachable(session, Template, template_id, lock=True)
            return describe_template(session, use_cases.share_template(session, template_id))

    @route("POST", "/templates/<uuid:template_id>/unshare", "campaign:write")
    def unshare_template(self, template_id: UUID, body: ShareRequest) -> TemplateResponse:
        """Stop sharing a template. Yearly plans that already use it are not affected."""
        with self.database.transaction() as session:
            self.get_reachable(session, Template, template_id, lock=True)
            return describe_template(session, use_cases.unshare_template(session, template_id))

    @route("GET", "/templates", "campaign:read")
    def list_templates(self, query: TemplatesQuery) -> Page[TemplateListed]:
        """List the templates visible to a unit, newest first."""
        with self.read_only_in(query.unit) as (session, tree):
            page = queries.list_templates(session, tree, query)
            items = with_grades(session, page.items)
        return Page(items, page.next)

    @route("GET", "/templates/<uuid:template_id>", "campaign:read")
    def get_template(self, template_id: UUID, query: TemplateQuery) -> TemplateWhole:
        """Show a template with its material and its versions."""
        with self.database.read_only() as session:
            template = get_row(session, Template, template_id)
            template.must_be_visible_to(self.units.tree(session), self.caller.unit)
            return describe_with_versions(session, template, query.version)

    @route(
        "POST", "/templates/<uuid:template_id>/reviews", "campaign:write", response=ReviewResponse
    )
    def review_template(self, template_id: UUID, body: ReviewRequest) -> TemplateReview:
        """Store a unit's review of a template version, replacing any earlier review."""
        with self.transaction_in(body.unit) as (session, tree):
            template = get_row(session, Template, template_id)
            return review_template(session, tree, template, body)

    @route("GET", "/templates/<uuid:template_id>/reviews", "campaign:read", response=ReviewResponse)
    def list_template_reviews(self, template_id: UUID, query: Paging) -> Page[TemplateReview]:
        """List a template's reviews, latest version first."""
        with self.database.read_only() as session:
            template = get_row(session, Template, template_id)
            template.must_be_visible_to(self.units.tree(session), self.caller.unit)
            return list_reviews(session, template_id, query)
