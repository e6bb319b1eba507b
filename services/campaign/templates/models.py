from datetime import datetime
from uuid import UUID

from sqlalchemy import JSON, ForeignKey, String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Instant
from infra.database.idempotent_create import Replayable
from infra.errors import Forbidden, invalid
from infra.organisation.tree import ROOT, Tree
from services.campaign.activities.events import MAX_KIND_LENGTH

MAX_VERSIONS = 200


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
    created_at: Mapped[datetime] = mapped_column(Instant)
    shared_at: Mapped[datetime | None] = mapped_column(Instant)

    def is_visible_to(self, tree: Tree, unit: str) -> bool:
        is_shared = self.shared_at is not None
        return is_shared or tree.within(unit, self.unit) or tree.within(self.unit, unit)

    def must_be_visible_to(self, tree: Tree, unit: str) -> None:
        if unit != ROOT and not self.is_visible_to(tree, unit):
            raise Forbidden("The template is not shared with the unit. Ask its owner to share it.")

    def check_version(self, version: int | None) -> int:
        """Return the requested version number, which defaults to the latest.

        Raises Invalid if the template has no such version yet.
        """
        if version is not None and version > self.version:
            raise invalid("version", f"The latest version of the template is {self.version}.")
        return version or self.version


class TemplateVersion(Replayable):
    """An immutable version of a template. The first version has the template's id."""

    __tablename__ = "template_version"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    template_id: Mapped[UUID] = mapped_column(ForeignKey("template.id"))
    version: Mapped[int]
    title: Mapped[str] = mapped_column(String(200))
    material: Mapped[str | None] = mapped_column(Text)
    links: Mapped[list[dict[str, str]]] = mapped_column(JSON)
    has_material: Mapped[bool]
    created_at: Mapped[datetime] = mapped_column(Instant)
