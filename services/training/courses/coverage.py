"""Finds the courses that each branch's members can attend nearby or remotely."""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import date
from functools import cache
from math import asin, cos, radians, sin, sqrt
from typing import Annotated
from uuid import UUID

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page, page
from infra.database.queries import matches
from infra.domain.organisation.units import Unit
from infra.domain.programme.current import PROGRAMME
from infra.domain.tree import Tree
from infra.validation.fields import QueryCount, UnitCode, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.training.courses.models import COURSE_KINDS, Course, CourseSession

MAX_KM = 2000
DEFAULT_KM = 50


@dataclass(frozen=True, kw_only=True)
class CoverageQuery(UnitPageQuery):
    """Filters for the courses near each branch. `within` is the maximum distance in kilometres."""

    kind: Annotated[str | None, Word(*COURSE_KINDS)] = None
    course_id: UUID | None = None
    within: Annotated[int, QueryCount(0, MAX_KM)] = DEFAULT_KM


@dataclass(frozen=True, kw_only=True)
class CoverageOffer:
    """An upcoming course session held by `unit`, either `km` kilometres away or remote."""

    kind: Annotated[str, Word(*COURSE_KINDS)]
    course_id: UUID
    session_id: UUID
    unit: UnitCode
    starts_on: date
    remote: bool
    km: int | None


@dataclass(frozen=True, kw_only=True)
class CoverageResponse:
    """The course sessions that a branch's members can attend nearby or remotely."""

    unit: UnitCode
    offers: list[CoverageOffer]


CourseKey = tuple[str, UUID]
"""A course's kind and id."""

LocalOffers = dict[CourseKey, dict[str, CoverageOffer]]
"""The next on-site course session, keyed by course and then by municipality."""

RemoteOffers = dict[CourseKey, CoverageOffer]
"""The next course session that can be attended remotely, keyed by course."""


def find_coverage(session: Session, tree: Tree, query: CoverageQuery) -> Page[CoverageResponse]:
    """Return the nearest on-site and the next remote course sessions for each branch.

    The result covers all branches in the queried unit's subtree. If the queried unit is part of a
    branch, the result covers that branch.
    """
    units = (*tree.path(query.unit), *tree.subtree(query.unit))
    codes = [code for code in units if _is_branch(tree, code)]
    branches = page(
        session, select(Unit).where(Unit.code.in_(codes)), (Unit.code,), query, ascending=True
    )
    local, remote = _next_sessions(session, tree, query)
    items = []
    for branch in branches.items:
        distances = municipalities_within(branch.code, query.within)
        items.append(
            CoverageResponse(unit=branch.code, offers=list(_offers(distances, local, remote)))
        )
    return Page(items, branches.next)


def _offers(
    distances: list[tuple[int, str]], local: LocalOffers, remote: RemoteOffers
) -> Iterator[CoverageOffer]:
    for course in sorted({*local, *remote}):
        by_municipality = local.get(course, {})
        for km, code in distances:
            if code in by_municipality:
                yield replace(by_municipality[code], km=km)
                break
        if course in remote:
            yield remote[course]


def _next_sessions(
    session: Session, tree: Tree, query: CoverageQuery
) -> tuple[LocalOffers, RemoteOffers]:
    upcoming = (
        select(CourseSession, Course.kind)
        .join(Course, Course.id == CourseSession.course_id)
        .where(CourseSession.status == "planned")
        .where(or_(CourseSession.starts_on > clock.today(), CourseSession.id == Course.id))
        .where(*matches(Course, query, "kind"), *matches(CourseSession, query, "course_id"))
        .order_by(CourseSession.starts_on, CourseSession.id)
    )
    local: LocalOffers = defaultdict(dict)
    remote: RemoteOffers = {}
    for course_session, kind in session.execute(upcoming):
        course = kind, course_session.course_id
        offer = from_attributes(
            CoverageOffer,
            course_session,
            kind=kind,
            session_id=course_session.id,
            # An always-open course can be started today.
            starts_on=max(course_session.starts_on, clock.today()),
            remote=False,
            km=None,
        )
        if course_session.mode != "physical":
            remote.setdefault(course, replace(offer, remote=True))
        if course_session.mode != "remote":
            # If no place is set, use the municipality of the organising branch. Course sessions
            # organised by a district then have no location.
            branches = (code for code in tree.path(offer.unit) if _is_branch(tree, code))
            place = course_session.place or next(branches, None)
            if place is not None:
                local[course].setdefault(place, offer)
    return local, remote


def _is_branch(tree: Tree, code: str) -> bool:
    node = tree.get(code)
    return node is not None and node.open and node.kind == "branch"


EARTH_RADIUS_KM = 6371.0

Point = tuple[float, float]
"""Latitude and longitude, in radians."""


def municipalities_within(code: str, max_km: float) -> list[tuple[int, str]]:
    """Return (km, code) for each municipality within `max_km`, nearest first.

    The municipality `code` itself is always included, at 0 km.
    """
    start = _centres().get(code)
    if start is None:
        return [(0, code)]
    distances = [(round(_distance_km(start, end)), other) for other, end in _centres().items()]
    return sorted((km, other) for km, other in distances if km <= max_km)


@cache
def _centres() -> dict[str, Point]:
    return {
        unit.code: (radians(unit.latitude), radians(unit.longitude))
        for unit in PROGRAMME.units
        if unit.kind == "branch" and unit.latitude is not None and unit.longitude is not None
    }


def _distance_km(start: Point, end: Point) -> float:
    """The great-circle distance, by the haversine formula."""
    (latitude, longitude), (end_latitude, end_longitude) = start, end
    haversine = sin((end_latitude - latitude) / 2) ** 2
    haversine += cos(latitude) * cos(end_latitude) * sin((end_longitude - longitude) / 2) ** 2
    return 2 * EARTH_RADIUS_KM * asin(sqrt(haversine))
