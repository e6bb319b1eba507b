from dataclasses import asdict
from operator import attrgetter
from uuid import UUID

from sqlalchemy.orm import Session

from infra import clock
from infra.database import insert_ignore
from infra.database.idempotent_create import ID_IN_USE, create_one
from infra.database.queries import get_row
from infra.errors import Conflict
from infra.organisation.tree import Tree
from services.campaign.activities.kinds import check_kind
from services.campaign.templates.models import MAX_VERSIONS, Template, TemplateVersion
from services.campaign.templates.schemas import TemplateRequest, VersionRequest

_content = attrgetter("template_id", "title", "material", "links")


def add_template(session: Session, tree: Tree, request: TemplateRequest) -> tuple[Template, bool]:
    """Create a template with its first version."""
    first_version = _new_version(request.id, 1, request)
    template = Template(
        id=request.id, unit=request.unit, kind=request.kind, version=1, created_at=clock.now()
    )

    def check() -> None:
        tree.check_active_on(request.unit, clock.today())
        if request.kind is not None:
            check_kind(session, request.kind)

    def is_replay(stored: Template) -> bool:
        stored_version = session.get_one(TemplateVersion, stored.id)
        same_template = (stored.unit, stored.kind) == (request.unit, request.kind)
        return same_template and _content(stored_version) == _content(first_version)

    stored, is_new = create_one(session, template, check=check, is_replay=is_replay)
    if is_new and not insert_ignore(session, TemplateVersion, [first_version]):
        # The id belongs to a version of another template.
        raise Conflict(ID_IN_USE)
    return stored, is_new


def add_version(
    session: Session, template_id: UUID, request: VersionRequest
) -> tuple[TemplateVersion, bool]:
    template = get_row(session, Template, template_id, lock=True)
    version = _new_version(template_id, template.version + 1, request)

    def check() -> None:
        if template.version >= MAX_VERSIONS:
            raise Conflict(
                f"A template has at most {MAX_VERSIONS} versions. Create a new template."
            )

    stored, is_new = create_one(
        session,
        version,
        check=check,
        is_replay=lambda stored: _content(stored) == _content(version),
    )
    if is_new:
        template.version += 1
    return stored, is_new


def _new_version(template_id: UUID, version: int, request: VersionRequest) -> TemplateVersion:
    return TemplateVersion(
        id=request.id,
        template_id=template_id,
        version=version,
        title=request.title,
        material=request.material,
        links=[asdict(link) for link in request.links],
        has_material=bool((request.material or "").strip() or request.links),
        created_at=clock.now(),
    )


def share_template(session: Session, template_id: UUID) -> Template:
    """Let every unit see and use a template."""
    template = get_row(session, Template, template_id, lock=True)
    template.shared_at = template.shared_at or clock.now()
    return template


def unshare_template(session: Session, template_id: UUID) -> Template:
    """Stop sharing a template. Yearly plans that already use it are not affected."""
    template = get_row(session, Template, template_id, lock=True)
    template.shared_at = None
    return template
