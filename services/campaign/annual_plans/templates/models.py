"""The tables of activity templates, their versions and their reviews."""

from datetime import date, datetime
from uuid import UUID

from sqlalchemy import JSON, ForeignKey, String, Text, false
from sqlalchemy.orm import Mapped, mapped_column

from infra.core.errors import Forbidden, invalid, recheck_after_pending_events
from infra.database import Base, UtcDateTime
from infra.database.idempotent_create import Replayable
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT, Tree
from services.campaign.activities.events import MAX_KIND_LENGTH
from services.campaign.activities.models import PLAIN_KIND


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
        if is_allowed and not self._has_hostable_kind():
            raise invalid("members_may_host", "Use a template for an open, local kind of activity.")
        self.members_may_host = is_allowed

    def _has_hostable_kind(self) -> bool:
        if not self.kind:
            return False
        # PLAIN_KIND has the default rules, for a kind that the programme does not describe.
        return PROGRAMME.activity_kinds.get(self.kind, PLAIN_KIND).is_hostable

    def share(self) -> None:
        self.shared_at = self.shared_at or clock.now()

    def unshare(self) -> None:
        self.shared_at = None

    def is_visible_to(self, tree: Tree, unit: str) -> bool:
        is_shared = self.shared_at is not None
        return is_shared or tree.within(unit, self.unit) or tree.within(self.unit, unit)

    def check_visible_to(self, tree: Tree, unit: str) -> None:
        # Head office, whose unit is ROOT, sees every template.
        if unit != ROOT and not self.is_visible_to(tree, unit):
            raise recheck_after_pending_events(
                Forbidden("The template is not shared with the unit. Ask its owner to share it.")
            )

    def resolve_version(self, version: int | None, field: str) -> int:
        """Return the requested version number, which defaults to the latest.

        Raises Invalid on `field` if the template has no such version yet.
        """
        if version is not None and version > self.version:
            raise invalid(field, f"The latest version of the template is {self.version}.")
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
