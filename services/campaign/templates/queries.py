from typing import Any
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page_of_rows
from infra.database.queries import agrees, is_related, matches
from infra.errors import NotFound, invalid
from infra.organisation.tree import Tree
from services.campaign.templates.models import Template, TemplateVersion
from services.campaign.templates.schemas import TemplatesQuery


def get_version(session: Session, template_id: UUID, version: int) -> TemplateVersion:
    query = select(TemplateVersion).where(
        TemplateVersion.template_id == template_id, TemplateVersion.version == version
    )
    template_version = session.scalars(query).one_or_none()
    if template_version is None:
        raise NotFound("There is no such version of the template.")
    return template_version


def check_template(session: Session, tree: Tree, template_id: UUID | None, unit: str) -> None:
    """Raise Invalid unless the unit can use the template. None passes."""
    if template_id is None:
        return
    template = session.get(Template, template_id)
    if template is None or not template.is_visible_to(tree, unit):
        raise invalid("template_id", "The unit has no such template. `GET /templates` lists them.")


def list_versions(session: Session, template_id: UUID) -> list[Any]:
    """Return `version`, `title` and `created_at` for each version, newest first."""
    columns = (TemplateVersion.version, TemplateVersion.title, TemplateVersion.created_at)
    query = select(*columns).where(TemplateVersion.template_id == template_id)
    return list(session.execute(query.order_by(TemplateVersion.version.desc())))


def list_templates(session: Session, tree: Tree, query: TemplatesQuery) -> Page[Any]:
    """Return the templates visible to a unit, newest first, each with its latest title."""
    is_latest = (TemplateVersion.template_id == Template.id) & (
        TemplateVersion.version == Template.version
    )
    columns = (*Template.__table__.columns, TemplateVersion.title, TemplateVersion.has_material)
    is_shared = Template.shared_at.is_not(None)
    is_visible = is_shared | is_related(Template.unit, tree, query.unit)
    statement = select(*columns).join(TemplateVersion, is_latest)
    statement = statement.where(
        is_visible, agrees(is_shared, query.shared), *matches(Template, query, "kind")
    )
    return page_of_rows(session, statement, (Template.created_at, Template.id), query)
