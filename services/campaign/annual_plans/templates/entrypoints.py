"""The routes for activity templates, with their versions and reviews.

A `template` parameter is normally accessible only to callers in or above the template's unit. Other
units may read and review it, so some routes replace the normal access check with
`check_template_visible`.
"""

from typing import Annotated

from sqlalchemy.orm import Session

from infra.database import Created
from infra.database.paging import Page
from infra.domain.takedowns import CHAIR_SCOPE, TakedownRequest
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.service import Service, http
from infra.validation.query_strings import Paging
from infra.validation.schema import EmptyRequest
from services.campaign.annual_plans.templates import queries, use_cases
from services.campaign.annual_plans.templates.models import (
    Template,
    TemplateReview,
    TemplateVersion,
)
from services.campaign.annual_plans.templates.queries import (
    describe_template,
    describe_with_versions,
    list_reviews,
    with_grades_and_usage,
)
from services.campaign.annual_plans.templates.schemas import (
    ReviewRequest,
    ReviewResponse,
    TemplateHosting,
    TemplateListed,
    TemplateQuery,
    TemplateRequest,
    TemplateResponse,
    TemplatesQuery,
    TemplateWhole,
    VersionChange,
    VersionResponse,
)


def check_template_visible(caller: Caller, tree: Tree, template: Template) -> None:
    template.check_visible_to(tree, caller.unit)


class TemplateEntrypoints(Service):
    @http(
        "POST",
        "/templates",
        "campaign:activities",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def add_template(
        self, session: Session, tree: Tree, body: TemplateRequest
    ) -> Created[TemplateResponse]:
        """Create an activity template."""
        created = use_cases.add_template(session, tree, body)
        return Created(describe_template(session, created.value), is_new=created.is_new)

    @http(
        "POST",
        "/templates/<uuid:template_id>/versions",
        "campaign:activities",
        response=VersionResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def add_template_version(
        self, session: Session, template: Template, body: VersionChange
    ) -> Created[TemplateVersion]:
        """Add a version to a template, unless the request changes nothing."""
        return use_cases.add_version(session, template, body)

    @http(
        "POST",
        "/templates/<uuid:template_id>/share",
        "campaign:activities",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def share_template(
        self, session: Session, template: Template, body: EmptyRequest
    ) -> TemplateResponse:
        """Let every unit see and use a template."""
        template.share()
        return describe_template(session, template)

    @http(
        "POST",
        "/templates/<uuid:template_id>/unshare",
        "campaign:activities",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def unshare_template(
        self, session: Session, template: Template, body: EmptyRequest
    ) -> TemplateResponse:
        """Stop sharing a template. Annual plans that already use it are not affected."""
        template.unshare()
        return describe_template(session, template)

    @http(
        "PUT",
        "/templates/<uuid:template_id>/hosting",
        "campaign:activities",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def set_template_hosting(
        self, session: Session, template: Template, body: TemplateHosting
    ) -> TemplateResponse:
        """Decide whether members may host a template. Accepted offers are not affected."""
        template.set_hosting(is_allowed=body.members_may_host)
        return describe_template(session, template)

    @http("POST", "/templates/<uuid:template_id>/take-down", CHAIR_SCOPE)
    def take_down_template(
        self, session: Session, template: Template, body: TakedownRequest
    ) -> TemplateResponse:
        """Replace a template's texts with "Removed", for good. `part` is `reviews` or `all`."""
        use_cases.take_down(session, template, body.part)
        return describe_template(session, template)

    @http("GET", "/templates", "campaign:calendar", in_stable_api=True)
    def list_templates(
        self, session: Session, tree: Tree, query: TemplatesQuery
    ) -> Page[TemplateListed]:
        """List the templates visible to a unit, newest first."""
        page = queries.list_templates(session, tree, query)
        return Page(with_grades_and_usage(session, page.items), page.next)

    @http("GET", "/templates/<uuid:template_id>", "campaign:calendar", in_stable_api=True)
    def get_template(
        self,
        session: Session,
        template: Annotated[Template, check_template_visible],
        query: TemplateQuery,
    ) -> TemplateWhole:
        """Show a template with its material and its versions."""
        return describe_with_versions(session, template, query.version)

    @http(
        "POST",
        "/templates/<uuid:template_id>/reviews",
        "campaign:activities",
        response=ReviewResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def review_template(
        self,
        session: Session,
        tree: Tree,
        template: Annotated[Template, check_template_visible],
        body: ReviewRequest,
    ) -> TemplateReview:
        """Store a unit's review of a template version, replacing any earlier review."""
        return use_cases.review_template(session, tree, template, body)

    @http(
        "GET", "/templates/<uuid:template_id>/reviews", "campaign:calendar", response=ReviewResponse
    )
    def list_template_reviews(
        self, session: Session, template: Annotated[Template, check_template_visible], query: Paging
    ) -> Page[TemplateReview]:
        """List a template's reviews, latest version first."""
        return list_reviews(session, template.id, query)
