"""What a unit's public page shows from this service: a picture, a member count and petitions."""

from dataclasses import dataclass
from uuid import NAMESPACE_URL, uuid5

from sqlalchemy import String, delete, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import NotFound
from infra.database import Base, upsert_all
from infra.database.queries import related_unit_condition, subtree_condition
from infra.domain.pictures import Owner, Picture, PublicPicture, describe_picture
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree, check_open_unit
from services.membership.joining.petitions.descriptions import list_open
from services.membership.joining.petitions.models import Petition
from services.membership.joining.petitions.schemas import PetitionResponse
from services.membership.member_details.member import Member


class PageSettings(Base):
    """A chair's choices for a branch's public page. A branch has no row until the first choice."""

    __tablename__ = "page_settings"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    shows_members: Mapped[bool]


@dataclass(frozen=True, kw_only=True)
class PageSettingsRequest:
    shows_members: bool


@dataclass(frozen=True, kw_only=True)
class PublicPage:
    """A unit's picture, and the open petitions of the unit and the units above and below it.

    `members` is rounded down. It is null unless `shows_members` is set and there are at least ten.
    """

    picture: PublicPicture | None
    shows_members: bool
    members: int | None
    petitions: list[PetitionResponse]


def picture_owner(tree: Tree, code: str) -> Owner:
    """Return a unit as the owner of a picture. Raises NotFound if it is unknown or closed."""
    unit = tree.get(code)
    if unit is None or not unit.open:
        raise NotFound("There is no such unit.")
    return _as_owner(code)


def _as_owner(code: str) -> Owner:
    return Owner("unit", uuid5(NAMESPACE_URL, code), f"/membership/units/{code}")


def describe_page(session: Session, tree: Tree, code: str) -> PublicPage:
    """Return the content of a unit's public page. Raises NotFound if it is unknown or closed."""
    picture = describe_picture(session, picture_owner(tree, code)).picture
    shows_members = bool(session.scalar(select(PageSettings.shows_members).filter_by(unit=code)))
    count = select(func.count()).where(
        subtree_condition(Member.unit, tree, code), Member.current_condition()
    )
    members = round_down(session.scalars(count).one()) if shows_members else 0
    return PublicPage(
        picture=picture,
        shows_members=shows_members,
        members=members or None,
        petitions=list_open(session, tree, related_unit_condition(Petition.unit, tree, code)),
    )


def round_down(members: int) -> int:
    """Round down to tens, or to hundreds from 1,000."""
    return members - members % (10 if members < 1000 else 100)


def set_page(session: Session, tree: Tree, code: str, request: PageSettingsRequest) -> None:
    check_open_unit(tree, code, ("branch",), "code")
    upsert_all(
        session, PageSettings, [{"unit": code, **vars(request)}], overwrite=["shows_members"]
    )


def delete_expired_pictures(session: Session, tree: Tree) -> None:
    """Delete the pictures of closed units, and of petitions that ended long ago."""
    ended = select(Petition.id).where(Petition.last_day < clock.today() - RETENTION.pictures)
    closed = [_as_owner(unit.code).id for unit in tree if not unit.open]
    session.execute(delete(Picture).where(Picture.kind == "petition", Picture.id.in_(ended)))
    session.execute(delete(Picture).where(Picture.kind == "unit", Picture.id.in_(closed)))
