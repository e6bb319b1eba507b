"""Templates of activities, with their versions and reviews."""

from collections.abc import Collection, Sequence
from dataclasses import asdict, dataclass, field
from datetime import date, datetime
from operator import attrgetter
from typing import Annotated, Any, TypedDict
from uuid import UUID

from marshmallow.validate import Length
from sqlalchemy import (
    JSON,
    ForeignKey,
    Row,
    Select,
    String,
    Text,
    false,
    func,
    select,
    update,
)
from sqlalchemy.orm import InstrumentedAttribute, Mapped, Session, mapped_column

from infra.core.errors import Conflict, Forbidden, NotFound, invalid, recheck_after_pending_events
from infra.core.ids import new_id
from infra.database import Base, Created, UtcDateTime, insert_ignore, upsert_all
from infra.database.idempotent_create import (
    ID_IN_USE,
    Replayable,
    compared_fields,
    create_one,
    matches_request,
)
from infra.database.paging import Page, page, page_of_rows
from infra.database.queries import bool_filter, equality_filters, related_unit_condition
from infra.domain.date_checks import check_not_future
from infra.domain.takedowns import REMOVED
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT, Tree
from infra.validation.fields import (
    IsoDate,
    NewId,
    QueryBool,
    QueryInt,
    StrictInt,
    UnitCode,
)
from infra.validation.query_strings import Paging, UnitPageQuery
from infra.validation.schema import from_attributes
from services.campaign.activities.events import MAX_KIND_LENGTH
from services.campaign.activities.kinds import check_kind
from services.campaign.activities.models import PLAIN_KIND, Activity
from services.campaign.activities.schemas import KindWord, Link
from services.campaign.fields import FIRST_DAY, ImpersonalText

MAX_VERSIONS = 200
MAX_MATERIAL_LENGTH = 20_000
MAX_LINKS = 20


class Template(Replayable):
    """An activity template.

    The content is stored in `TemplateVersion`, and `version` is the latest version number.

    A shared template is visible to all units. Otherwise it is visible only to the owning unit and
    that unit's ancestors and descendants.
    """

    __tablename__ = "template"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    kind: Mapped[str | None] = mapped_column(String(MAX_KIND_LENGTH))
    version: Mapped[int]
    created_at: Mapped[datetime] = mapped_column(UtcDateTime)
    shared_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    members_may_host: Mapped[bool] = mapped_column(server_default=false())

    def set_hosting(self, *, is_allowed: bool) -> None:
        rules = PROGRAMME.activity_kinds.get(self.kind, PLAIN_KIND) if self.kind else None
        if is_allowed and not (rules and rules.is_hostable):
            raise invalid("members_may_host", "Use a template for an open, local kind of activity.")
        self.members_may_host = is_allowed

    def share(self) -> None:
        self.shared_at = self.shared_at or clock.now()

    def unshare(self) -> None:
        self.shared_at = None

    def is_visible_to(self, tree: Tree, unit: str) -> bool:
        is_shared = self.shared_at is not None
        return is_shared or tree.within(unit, self.unit) or tree.within(self.unit, unit)

    def check_visible_to(self, tree: Tree, unit: str) -> None:
        if unit != ROOT and not self.is_visible_to(tree, unit):
            raise recheck_after_pending_events(
                Forbidden("The template is not shared with the unit. Ask its owner to share it.")
            )

    def check_version(self, version: int | None) -> int:
        """Return the requested version number, which defaults to the latest.

        Raises Invalid if the template has no such version yet.
        """
        if version is not None and version > self.version:
            raise invalid("version", f"The latest version of the template is {self.version}.")
        return version or self.version


class TemplateVersion(Replayable):
    """A version of a template, which only a takedown changes. The first has the template's id."""

    __tablename__ = "template_version"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    template_id: Mapped[UUID] = mapped_column(ForeignKey("template.id"))
    version: Mapped[int]
    title: Mapped[str] = mapped_column(String(200))
    material: Mapped[str | None] = mapped_column(Text)
    links: Mapped[list[dict[str, str]]] = mapped_column(JSON)
    has_material: Mapped[bool]
    created_at: Mapped[datetime] = mapped_column(UtcDateTime)


class TemplateReview(Base):
    """A unit's latest review of one template version, with a grade from 1 to 5."""

    __tablename__ = "template_review"

    template_id: Mapped[UUID] = mapped_column(ForeignKey("template.id"), primary_key=True)
    version: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    grade: Mapped[int]
    text: Mapped[str | None] = mapped_column(String(2000))
    tried_on: Mapped[date]
    reviewed_at: Mapped[datetime] = mapped_column(UtcDateTime)


@dataclass(frozen=True, kw_only=True)
class LinkToMaterial:
    title: Annotated[str, ImpersonalText()]
    url: Link
    """The material's URL."""


@dataclass(frozen=True, kw_only=True)
class VersionRequest:
    id: NewId = field(default_factory=new_id)
    title: Annotated[str, ImpersonalText()]
    material: Annotated[str | None, ImpersonalText(max_length=MAX_MATERIAL_LENGTH)] = None
    """Instructions for holding the activity."""
    links: Annotated[list[LinkToMaterial], Length(max=MAX_LINKS)] = field(default_factory=list)
    """Links to further material."""


@dataclass(frozen=True, kw_only=True)
class VersionResponse(VersionRequest):
    template_id: UUID
    version: int
    created_at: datetime


@dataclass(frozen=True, kw_only=True)
class TemplateHosting:
    members_may_host: bool = False
    """Whether members of the template's unit, and of those below it, may offer to host it."""


@dataclass(frozen=True, kw_only=True)
class TemplateRequest(VersionRequest, TemplateHosting):
    unit: UnitCode
    kind: KindWord | None = None
    """The kind of activity that the template is for."""


@dataclass(frozen=True, kw_only=True)
class Usage:
    activities: int
    """How many held activities used the template."""
    participants: int
    """The total attendance of those activities, including guests."""
    guests: int
    """How many of the participants were guests."""


UNUSED = Usage(activities=0, participants=0, guests=0)


@dataclass(frozen=True, kw_only=True)
class TemplateResponse(TemplateRequest, Usage):
    """An activity template. `grade` is the average grade in the reviews of all its versions."""

    version: int
    created_at: datetime
    shared_at: datetime | None
    grade: float | None
    reviews: int


@dataclass(frozen=True, kw_only=True)
class TemplateEdition:
    version: int
    title: str
    created_at: datetime
    grade: float | None
    reviews: int


@dataclass(frozen=True, kw_only=True)
class TemplateWhole(TemplateResponse):
    latest: int
    """The number of the latest version."""
    versions: list[TemplateEdition]
    """All versions of the template."""


@dataclass(frozen=True, kw_only=True)
class TemplateListed(Usage):
    id: UUID
    unit: UnitCode
    kind: str | None
    """The kind of activity that the template is for."""
    title: str
    has_material: bool
    """Whether the template has material."""
    version: int
    created_at: datetime
    shared_at: datetime | None
    grade: float | None
    reviews: int


@dataclass(frozen=True, kw_only=True)
class TemplatesQuery(UnitPageQuery):
    kind: KindWord | None = None
    """Only templates for this kind of activity."""
    shared: QueryBool | None = None
    """Whether the template is shared with all units."""


@dataclass(frozen=True, kw_only=True)
class TemplateQuery:
    version: Annotated[int | None, QueryInt(1, MAX_VERSIONS)] = None
    """The version to read. The default is the latest."""


@dataclass(frozen=True, kw_only=True)
class ReviewRequest:
    unit: UnitCode
    version: Annotated[int | None, StrictInt(1, MAX_VERSIONS)] = None
    grade: Annotated[int, StrictInt(1, 5)]
    text: Annotated[str | None, ImpersonalText(max_length=2000)] = None
    tried_on: Annotated[date, IsoDate(FIRST_DAY)]


@dataclass(frozen=True, kw_only=True)
class ReviewResponse(ReviewRequest):
    template_id: UUID
    reviewed_at: datetime


_content = attrgetter("template_id", *compared_fields(VersionRequest))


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
        stored_version = session.get_one(TemplateVersion, stored.id)
        same_template = matches_request(stored, request, without=compared_fields(VersionRequest))
        return same_template and _content(stored_version) == _content(first_version)

    created = create_one(session, template, check=check, is_replay=is_replay)
    if created.is_new and not insert_ignore(session, TemplateVersion, [first_version]):
        # The id belongs to a version of another template.
        raise Conflict("id_in_use", ID_IN_USE)
    return created


def add_version(
    session: Session, template: Template, request: VersionRequest
) -> Created[TemplateVersion]:
    """Add a version to a template, whose row must be locked."""
    version = _new_version(template.id, template.version + 1, request)

    def check() -> None:
        if template.version >= MAX_VERSIONS:
            raise Conflict(
                "too_many_template_versions",
                f"A template has at most {MAX_VERSIONS} versions. Create a new template.",
            )

    created = create_one(
        session,
        version,
        check=check,
        is_replay=lambda stored: _content(stored) == _content(version),
    )
    if created.is_new:
        template.version += 1
    return created


def take_down(session: Session, template: Template, part: str) -> None:
    if part not in ("all", "reviews"):
        raise invalid("part", "A template has no such part. Use `all` or `reviews`.")
    reviews = update(TemplateReview).filter_by(template_id=template.id)
    session.execute(reviews.where(TemplateReview.text != REMOVED).values(text=REMOVED))
    if part == "all":
        template.members_may_host = False
        versions = update(TemplateVersion).filter_by(template_id=template.id)
        text_left_condition = (
            TemplateVersion.title != REMOVED
        ) | TemplateVersion.material.is_distinct_from(REMOVED)
        versions = versions.where(text_left_condition | (TemplateVersion.links.cast(Text) != "[]"))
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


def review_template(
    session: Session, tree: Tree, template: Template, request: ReviewRequest
) -> TemplateReview:
    """Store a unit's review of a template version, replacing any earlier review."""
    check_not_future("tried_on", request.tried_on)
    tree.check_active_on(request.unit, request.tried_on)
    template.check_visible_to(tree, request.unit)
    row = {
        **vars(request),
        "version": template.check_version(request.version),
        "template_id": template.id,
        "reviewed_at": clock.now(),
    }
    upsert_all(
        session,
        TemplateReview,
        [row],
        overwrite=["grade", "text", "tried_on"],
        stamps=("reviewed_at",),
    )
    key = {name: row[name] for name in ("template_id", "version", "unit")}
    return session.get_one(TemplateReview, key)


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


def with_results(session: Session, rows: Sequence[Row[Any]]) -> list[TemplateListed]:
    ids = [row.id for row in rows]
    grades = grades_of_templates(session, ids)
    usage = _usage(session, ids)
    return [
        from_attributes(
            TemplateListed, row, **grades.get(row.id, NO_GRADE), **vars(usage.get(row.id, UNUSED))
        )
        for row in rows
    ]


def read_plan(session: Session, template_id: UUID) -> VersionRequest:
    """Return a template's latest texts under the template's id, which is all that a host sees."""
    texts = get_version(session, template_id, session.get_one(Template, template_id).version)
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
