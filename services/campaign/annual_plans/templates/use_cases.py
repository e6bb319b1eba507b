"""Creates activity templates, adds versions to them, and stores the units' reviews.

A template is a reusable description of an activity, such as a title and instructions for a study
evening. An annual plan's entries refer to templates, and members can offer to host them. To edit a
template is to add a version, so an entry keeps the version that it was planned with. The one
exception is a takedown, in which a chair overwrites unsuitable texts with "Removed".
"""

from dataclasses import asdict, replace
from uuid import UUID

from sqlalchemy import Text, or_, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound, invalid
from infra.database import Created, insert_ignore, upsert_all
from infra.database.idempotent_create import ID_IN_USE, compared_fields, create_one, matches_request
from infra.domain.date_checks import check_not_future
from infra.domain.takedowns import REMOVED
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import provided_fields
from services.campaign.activities.kinds import check_kind
from services.campaign.annual_plans.models import AnnualPlanEntry
from services.campaign.annual_plans.templates.models import (
    Template,
    TemplateReview,
    TemplateVersion,
)
from services.campaign.annual_plans.templates.schemas import (
    MAX_VERSIONS,
    LinkToMaterial,
    ReviewRequest,
    TemplateRequest,
    VersionChange,
    VersionRequest,
)

TEXT_FIELDS = compared_fields(VersionRequest)
"""The request fields that are stored in a version: `title`, `material` and `links`."""


def _is_same_version(stored: TemplateVersion, new: TemplateVersion) -> bool:
    """Return whether two versions have the same template and texts, as a replay's version has."""
    names = ["template_id", *TEXT_FIELDS]
    return all(getattr(stored, name) == getattr(new, name) for name in names)


def add_template(session: Session, tree: Tree, request: TemplateRequest) -> Created[Template]:
    """Create a template with its first version."""
    first_version = _new_version(request.id, 1, request)
    template = Template(
        id=request.id, unit=request.unit, kind=request.kind, version=1, created_at=clock.now()
    )
    template.set_hosting(is_allowed=request.members_may_host)

    def check() -> None:
        tree.check_active_on(request.unit, clock.today())
        if request.kind is not None:
            check_kind(session, request.kind)

    def is_replay(stored: Template) -> bool:
        # The request's texts are stored in the first version, and its other fields in the template.
        stored_version = session.get_one(TemplateVersion, stored.id)
        is_same_template = matches_request(stored, request, without=TEXT_FIELDS)
        return is_same_template and _is_same_version(stored_version, first_version)

    created = create_one(session, template, check=check, is_replay=is_replay)
    if created.is_new:
        inserted = insert_ignore(session, TemplateVersion, [first_version])
        if not inserted:
            # The id belongs to a version of another template.
            raise Conflict("id_in_use", ID_IN_USE)
    return created


def add_version(
    session: Session, template: Template, change: VersionChange
) -> Created[TemplateVersion]:
    """Add a version to a locked template. If nothing changes, return the latest version instead.

    A change back to the previous version deletes the latest one, unless something refers to it.
    """
    latest = get_version(session, template.id, template.version)
    texts = _texts_of(latest)
    changed_texts = replace(texts, **provided_fields(change))
    if changed_texts == texts:
        return Created(latest, is_new=False)
    if latest.version > 1 and not _is_in_use(session, latest):
        previous = get_version(session, template.id, latest.version - 1)
        if replace(_texts_of(previous), id=changed_texts.id) == changed_texts:
            session.delete(latest)
            template.version = previous.version
            return Created(previous, is_new=False)
    if template.version >= MAX_VERSIONS:
        raise Conflict(
            "too_many_template_versions",
            f"A template has at most {MAX_VERSIONS} versions. Create a new template.",
        )
    template.version += 1
    version = _new_version(template.id, template.version, changed_texts)
    session.add(version)
    session.flush()
    return Created(version, is_new=True)


def _texts_of(version: TemplateVersion) -> VersionRequest:
    links = [LinkToMaterial(**link) for link in version.links]
    return VersionRequest(title=version.title, material=version.material, links=links)


def _is_in_use(session: Session, version: TemplateVersion) -> bool:
    entries = select(AnnualPlanEntry.id).filter_by(
        template_id=version.template_id, template_version=version.version
    )
    reviews = select(TemplateReview.unit).filter_by(
        template_id=version.template_id, version=version.version
    )
    return bool(session.scalar(select(entries.exists() | reviews.exists())))


def take_down(session: Session, template: Template, part: str) -> None:
    """Overwrite the texts of a template's reviews, and with `part="all"` also of its versions.

    Rows that were already overwritten are skipped, so repeating a takedown changes no row.
    """
    if part not in ("all", "reviews"):
        raise invalid("part", "A template has no such part. Use `all` or `reviews`.")
    reviews = update(TemplateReview).filter_by(template_id=template.id)
    session.execute(reviews.where(TemplateReview.text != REMOVED).values(text=REMOVED))
    if part == "all":
        template.members_may_host = False
        versions = update(TemplateVersion).filter_by(template_id=template.id)
        not_yet_removed_condition = or_(
            TemplateVersion.title != REMOVED,
            TemplateVersion.material.is_distinct_from(REMOVED),
            TemplateVersion.links.cast(Text) != "[]",
        )
        versions = versions.where(not_yet_removed_condition)
        session.execute(versions.values(title=REMOVED, material=REMOVED, links=[]))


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


def get_version(session: Session, template_id: UUID, version: int) -> TemplateVersion:
    query = select(TemplateVersion).where(
        TemplateVersion.template_id == template_id, TemplateVersion.version == version
    )
    template_version = session.scalars(query).one_or_none()
    if template_version is None:
        raise NotFound("There is no such version of the template.")
    return template_version


def check_template(session: Session, tree: Tree, template_id: UUID | None, unit: str) -> None:
    """Raise Invalid unless `template_id` is None or a template that the unit can use."""
    if template_id is None:
        return
    template = session.get(Template, template_id)
    if template is None or not template.is_visible_to(tree, unit):
        raise invalid(
            "template_id", "The unit has no such template. Check the id, or leave it out."
        )


def review_template(
    session: Session, tree: Tree, template: Template, request: ReviewRequest
) -> TemplateReview:
    """Store a unit's review of a template version, replacing any earlier review."""
    check_not_future("tried_on", request.tried_on)
    tree.check_active_on(request.unit, request.tried_on)
    template.check_visible_to(tree, request.unit)
    row = {
        **vars(request),
        "version": template.resolve_version(request.version, field="version"),
        "template_id": template.id,
        "reviewed_at": clock.now(),
    }
    upsert_all(
        session,
        TemplateReview,
        [row],
        overwrite=["grade", "text", "tried_on"],
        # `reviewed_at` changes only if one of the columns above gets a new value.
        stamps=("reviewed_at",),
    )
    key = {name: row[name] for name in ("template_id", "version", "unit")}
    return session.get_one(TemplateReview, key)
