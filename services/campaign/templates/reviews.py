"""Template reviews and average grades."""

from collections.abc import Collection, Sequence
from datetime import date, datetime
from typing import Any, TypedDict
from uuid import UUID

from sqlalchemy import ForeignKey, Row, Select, String, func, select
from sqlalchemy.orm import InstrumentedAttribute, Mapped, Session, mapped_column

from infra import clock
from infra.database import Base, Instant, upsert_all
from infra.database.paging import Page, page
from infra.organisation.tree import Tree
from infra.validation.date_checks import check_not_future
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.campaign.templates import queries, schemas
from services.campaign.templates.models import Template


class TemplateReview(Base):
    """A unit's latest review of one template version, with a grade from 1 to 5."""

    __tablename__ = "template_review"

    template_id: Mapped[UUID] = mapped_column(ForeignKey("template.id"), primary_key=True)
    version: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    grade: Mapped[int]
    text: Mapped[str | None] = mapped_column(String(2000))
    tried_on: Mapped[date]
    reviewed_at: Mapped[datetime] = mapped_column(Instant)


def review_template(
    session: Session, tree: Tree, template: Template, request: schemas.ReviewRequest
) -> TemplateReview:
    """Store a unit's review of a template version, replacing any earlier review."""
    check_not_future("tried_on", request.tried_on)
    tree.check_active_on(request.unit, request.tried_on)
    template.must_be_visible_to(tree, request.unit)
    row = {
        **vars(request),
        "version": template.check_version(request.version),
        "template_id": template.id,
        "reviewed_at": clock.now(),
    }
    upsert_all(session, TemplateReview, [row], "grade", "text", "tried_on", "reviewed_at")
    return TemplateReview(**row)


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
    session: Session, column: InstrumentedAttribute[Any], template_ids: Collection[UUID]
) -> dict[Any, Grade]:
    query = select(column, func.sum(TemplateReview.grade), func.count()).group_by(column)
    rows = session.execute(query.where(TemplateReview.template_id.in_(template_ids)))
    return {key: Grade(grade=round(sum_ / n, 2), reviews=n) for key, sum_, n in rows}


def with_grades(session: Session, rows: Sequence[Row[Any]]) -> list[schemas.TemplateListed]:
    grades = grades_of_templates(session, [row.id for row in rows])
    return [
        from_attributes(schemas.TemplateListed, row, **grades.get(row.id, NO_GRADE)) for row in rows
    ]


def describe_template(
    session: Session, template: Template, version: int | None = None
) -> schemas.TemplateResponse:
    """Build the response for one version of a template, by default the latest."""
    texts = queries.get_version(session, template.id, version or template.version)
    grade = grades_of_templates(session, [template.id]).get(template.id, NO_GRADE)
    return from_attributes(
        schemas.TemplateResponse,
        template,
        title=texts.title,
        material=texts.material,
        links=texts.links,
        version=texts.version,
        **grade,
    )


def describe_with_versions(
    session: Session, template: Template, version: int | None
) -> schemas.TemplateWhole:
    """Like `describe_template`, but also list all versions with their grades."""
    grades = _grades_by(session, TemplateReview.version, [template.id])
    versions = [
        from_attributes(schemas.TemplateEdition, row, **grades.get(row.version, NO_GRADE))
        for row in queries.list_versions(session, template.id)
    ]
    response = describe_template(session, template, version)
    return from_attributes(
        schemas.TemplateWhole, response, latest=template.version, versions=versions
    )
