"""Builds the responses that describe petitions, and lists the open petitions."""

from collections.abc import Sequence

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra.domain.pictures import find_pictures
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes, load
from services.membership.joining.petitions.models import Petition
from services.membership.joining.petitions.schemas import PetitionResponse, PetitionUpdate

MAX_OPEN_LISTED = 50


def list_open_above(session: Session, tree: Tree, unit: str) -> list[PetitionResponse]:
    """Return the open petitions of a unit and the units above it, newest first."""
    return list_open(session, tree, Petition.unit.in_(tree.path(unit)))


def list_open(
    session: Session, tree: Tree, condition: ColumnElement[bool]
) -> list[PetitionResponse]:
    """Return the newest open petitions that meet a condition."""
    query = select(Petition).where(condition, Petition.last_day >= clock.today())
    closed_units = [unit.code for unit in tree if not unit.open]
    query = query.where(~Petition.is_closed_early, Petition.unit.not_in(closed_units))
    newest = query.order_by(Petition.opened_on.desc(), Petition.id.desc()).limit(MAX_OPEN_LISTED)
    return describe_petitions(session, tree, session.scalars(newest).all())


def describe_petition(session: Session, tree: Tree, petition: Petition) -> PetitionResponse:
    return describe_petitions(session, tree, [petition])[0]


def describe_petitions(
    session: Session, tree: Tree, petitions: Sequence[Petition]
) -> list[PetitionResponse]:
    pictures = find_pictures(session, (petition.picture_owner for petition in petitions))
    return [
        from_attributes(
            PetitionResponse,
            petition,
            unit_name=tree.check_known(petition.unit).name,
            unit_kind=tree.check_known(petition.unit).kind,
            is_open=petition.is_open(tree),
            updates=[load(PetitionUpdate, update) for update in petition.updates],
            picture=pictures.get(petition.picture_owner),
        )
        for petition in petitions
    ]
