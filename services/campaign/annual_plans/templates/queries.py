"""Lists and describes activity templates, with their grades and their usage.

A template is a reusable description of an activity, whose texts are stored in numbered versions.
Its grade is the average of the units' reviews, from 1 to 5. Its usage counts the held activities
that were based on it.
"""

from collections.abc import Collection, Sequence
from typing import Any, TypedDict
from uuid import UUID

from sqlalchemy import Row, Select, func, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.database.paging import Page, page, page_of_rows
from infra.database.queries import bool_filter, equality_filters, related_unit_condition
from infra.programme.tree import Tree
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.campaign.activities.models import Activity
from services.campaign.annual_plans.templates.models import (
    Template,
    TemplateReview,
    TemplateVersion,
)
from services.campaign.annual_plans.templates.schemas import (
    LinkToMaterial,
    TemplateEdition,
    TemplateListed,
    TemplateResponse,
    TemplatesQuery,
    TemplateWhole,
    Usage,
    VersionRequest,
)
from services.campaign.annual_plans.templates.use_cases import get_version

UNUSED = Usage(activities=0, participants=0, guests=0)


def list_versions(session: Session, template_id: UUID) -> list[Any]:
    """Return `version`, `title` and `created_at` for each version, newest first."""
    columns = (TemplateVersion.version, TemplateVersion.title, TemplateVersion.created_at)
    query = select(*columns).where(TemplateVersion.template_id == template_id)
    return list(session.execute(query.order_by(TemplateVersion.version.desc())))


def list_templates(session: Session, tree: Tree, query: TemplatesQuery) -> Page[Any]:
    """Return the templates visible to a unit, newest first, each with its latest title."""
    latest_version_condition = (TemplateVersion.template_id == Template.id) & (
        TemplateVersion.version == Template.version
    )
    columns = (*Template.__table__.columns, TemplateVersion.title, TemplateVersion.has_material)
    shared_condition = Template.shared_at.is_not(None)
    visible_condition = shared_condition | related_unit_condition(Template.unit, tree, query.unit)
    statement = select(*columns).join(TemplateVersion, latest_version_condition)
    statement = statement.where(
        visible_condition,
        bool_filter(shared_condition, query.shared),
        *equality_filters(Template, query, "kind"),
    )
    return page_of_rows(session, statement, (Template.created_at, Template.id), query)


def list_reviews(session: Session, template_id: UUID, query: Paging) -> Page[TemplateReview]:
    """Return a template's reviews, latest version first."""
    statement: Select[TemplateReview] = select(TemplateReview)
    statement = statement.where(TemplateReview.template_id == template_id)
    key = (TemplateReview.version, TemplateReview.reviewed_at, TemplateReview.unit)
    return page(session, statement, key, query)


class Grade(TypedDict):
    """The average grade and the number of reviews."""

    grade: float | None
    reviews: int


NO_GRADE = Grade(grade=None, reviews=0)


def grades_of_templates(session: Session, template_ids: Collection[UUID]) -> dict[UUID, Grade]:
    """Return each template's average grade across all versions.

    Templates without reviews are left out.
    """
    return _grades_by(session, TemplateReview.template_id, template_ids)


def _grades_by(
    session: Session, group_column: InstrumentedAttribute[Any], template_ids: Collection[UUID]
) -> dict[Any, Grade]:
    """Average the templates' reviews for each value of a column, such as for each version."""
    query = (
        select(group_column, func.sum(TemplateReview.grade), func.count())
        .where(TemplateReview.template_id.in_(template_ids))
        .group_by(group_column)
    )
    return {
        key: Grade(grade=round(total / reviews, 2), reviews=reviews)
        for key, total, reviews in session.execute(query)
    }


def _usage(session: Session, template_ids: Collection[UUID]) -> dict[UUID | None, Usage]:
    """Count held activities and attendance per template, except confidential board meetings."""
    sums = (func.count(), func.sum(Activity.members + Activity.guests), func.sum(Activity.guests))
    query = select(Activity.template_id, *sums).group_by(Activity.template_id)
    query = query.where(Activity.template_id.in_(template_ids))
    rows = session.execute(query.where(Activity.status == "held", ~Activity.board_only))
    return {
        key: Usage(activities=activities, participants=participants, guests=guests)
        for key, activities, participants, guests in rows
    }


def with_grades_and_usage(session: Session, rows: Sequence[Row[Any]]) -> list[TemplateListed]:
    """Build the responses for the rows that `list_templates` returns."""
    ids = [row.id for row in rows]
    grades = grades_of_templates(session, ids)
    usage = _usage(session, ids)
    return [
        from_attributes(
            TemplateListed, row, **grades.get(row.id, NO_GRADE), **vars(usage.get(row.id, UNUSED))
        )
        for row in rows
    ]


def latest_texts(session: Session, template_id: UUID) -> VersionRequest:
    """Return the title, material and links of a template's latest version, for a member who hosts.

    `VersionRequest` has exactly those fields, so it also serves as the response. Its `id` is here
    the template's id, and not the version's.
    """
    template = session.get_one(Template, template_id)
    texts = get_version(session, template_id, template.version)
    links = [LinkToMaterial(**link) for link in texts.links]
    return from_attributes(VersionRequest, texts, id=template_id, links=links)


def describe_template(
    session: Session, template: Template, version: int | None = None
) -> TemplateResponse:
    """Build the response for one version of a template, by default the latest."""
    texts = get_version(session, template.id, version or template.version)
    grade = grades_of_templates(session, [template.id]).get(template.id, NO_GRADE)
    return from_attributes(
        TemplateResponse,
        template,
        title=texts.title,
        material=texts.material,
        links=[LinkToMaterial(**link) for link in texts.links],
        version=texts.version,
        **grade,
        **vars(_usage(session, [template.id]).get(template.id, UNUSED)),
    )


def describe_with_versions(
    session: Session, template: Template, version: int | None
) -> TemplateWhole:
    """Like `describe_template`, but also list all versions with their grades."""
    grades = _grades_by(session, TemplateReview.version, [template.id])
    versions = [
        from_attributes(TemplateEdition, row, **grades.get(row.version, NO_GRADE))
        for row in list_versions(session, template.id)
    ]
    response = describe_template(session, template, version)
    return from_attributes(TemplateWhole, response, latest=template.version, versions=versions)
