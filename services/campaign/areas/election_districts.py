"""A branch's election districts and results, which officers use to choose where to knock doors."""

import time
from collections import Counter
from dataclasses import asdict, dataclass
from typing import Annotated, Any

from marshmallow import ValidationError
from marshmallow.validate import Length
from sqlalchemy import JSON, String, delete, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Invalid, invalid
from infra.database import Base
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import StrictInt, UnitCode
from services.campaign.areas.borders import DistrictGeometry, read_borders
from services.campaign.areas.models import Area
from services.campaign.areas.schemas import DistrictCode, GeoPolygon
from services.campaign.areas.use_cases import lock_unit
from services.campaign.fields import ImpersonalText

MAX_DISTRICTS = 2000
MAX_BORDER_VALUES = 400_000
"""Room for the 100,000 points to which the browser reduces a file. A point is three JSON values."""

Voters = Annotated[int, StrictInt(0, 1_000_000)]


class ElectionDistrict(Base):
    """An election district, with its borders as GeoJSON polygons and its result in one election."""

    __tablename__ = "election_district"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    code: Mapped[str] = mapped_column(String(32), primary_key=True)
    name: Mapped[str] = mapped_column(String(200))
    borders: Mapped[list[dict[str, Any]]] = mapped_column(JSON)
    election: Mapped[str | None] = mapped_column(String(100))
    votes: Mapped[dict[str, int] | None] = mapped_column(JSON)


@dataclass(frozen=True, kw_only=True)
class NamedDistrict:
    code: DistrictCode
    name: Annotated[str, ImpersonalText(max_length=180)]


@dataclass(frozen=True, kw_only=True)
class DistrictFeature(NamedDistrict):
    geometry: DistrictGeometry


@dataclass(frozen=True, kw_only=True)
class DistrictsRequest:
    unit: UnitCode
    districts: Annotated[list[DistrictFeature], Length(1, MAX_DISTRICTS)]

    def __post_init__(self) -> None:
        if len({district.code for district in self.districts}) < len(self.districts):
            raise ValidationError("Two districts have the same code. Send each once.", "districts")


@dataclass(frozen=True, kw_only=True)
class Votes:
    """The numbers of eligible voters, votes cast, valid votes and votes for the party."""

    eligible: Voters
    voted: Voters
    valid: Voters
    party: Voters

    def __post_init__(self) -> None:
        if not self.party <= self.valid <= self.voted <= self.eligible:
            raise ValidationError("Send party ≤ valid ≤ voted ≤ eligible.", "voted")


@dataclass(frozen=True, kw_only=True)
class DistrictResult(NamedDistrict):
    votes: Votes


@dataclass(frozen=True, kw_only=True)
class ElectionResultsRequest:
    """The results of the election named in `election`, for each of a unit's election districts."""

    unit: UnitCode
    election: Annotated[str, ImpersonalText(max_length=100)]
    results: Annotated[list[DistrictResult], Length(1, MAX_DISTRICTS)]


@dataclass(frozen=True, kw_only=True)
class DistrictResponse(NamedDistrict):
    """An election district with its election result, which is null until results are imported.

    `borders` is empty if the imported border was unusable. `areas` is the number of door-knocking
    areas in the district. `turnout` and the party's `share` of the votes are from 0 to 1.
    `potential` estimates the votes that the party could gain: the number of non-voters times
    `share`.
    """

    borders: list[GeoPolygon]
    areas: int
    eligible: int | None = None
    turnout: float | None = None
    share: float | None = None
    potential: int | None = None


@dataclass(frozen=True, kw_only=True)
class DistrictsResponse:
    """A unit's election districts, starting with those where the party can gain the most votes."""

    unit: UnitCode
    election: str | None
    districts: list[DistrictResponse]


def read_districts(request: DistrictsRequest) -> list[ElectionDistrict]:
    """Return the districts with simplified borders. Raises Invalid if no border is usable."""
    districts = []
    refusals = []
    for feature in request.districts:
        try:
            borders = [asdict(border) for border in read_borders(feature.geometry)]
        except Invalid as refusal:
            borders = []
            refusals.append(refusal)
        names = {"unit": request.unit, "code": feature.code, "name": feature.name}
        districts.append(ElectionDistrict(**names, borders=borders))
        # Converting a city's borders takes seconds, so yield to other requests.
        time.sleep(0)
    if len(refusals) == len(districts):
        raise refusals[0]
    return districts


def replace_districts(
    session: Session, tree: Tree, unit: str, districts: list[ElectionDistrict]
) -> None:
    """Replace the unit's election districts, deleting their results if any code or name changes."""
    tree.check_active_on(unit, clock.today())
    lock_unit(session, unit)
    stored = _districts_by_code(session, unit)
    new_names = {district.code: district.name for district in districts}
    old_names = {district.code: district.name for district in stored.values()}
    if new_names == old_names:
        for district in districts:
            stored[district.code].borders = district.borders
        return
    session.execute(delete(ElectionDistrict).where(ElectionDistrict.unit == unit))
    session.add_all(districts)


def replace_results(session: Session, request: ElectionResultsRequest) -> None:
    """Store an election's result for each of a unit's election districts.

    Raises Invalid unless the results match the stored districts by both code and name, because
    districts are redrawn between elections and their codes are reused.
    """
    lock_unit(session, request.unit)
    stored = _districts_by_code(session, request.unit)
    if not stored:
        raise invalid("unit", "Has no election districts. Send their borders first.")
    results = {result.code: result for result in request.results}
    counts = Counter(result.code for result in request.results)
    # Compare only the start of each name, because the published results truncate long names.
    differing = [
        district.name
        for code, district in stored.items()
        if counts[code] != 1 or not district.name.startswith(results[code].name)
    ]
    differing += [result.name for code, result in results.items() if code not in stored]
    if differing:
        error = invalid(
            "results",
            f"Differ from the borders in {len(differing)} of the districts, such as "
            f"{differing[0]}. Send the borders and the results of one election.",
        )
        error.more["districts"] = differing
        raise error
    for code, district in stored.items():
        district.election = request.election
        district.votes = asdict(results[code].votes)


def describe_districts(session: Session, unit: str) -> DistrictsResponse:
    stored = _districts_by_code(session, unit).values()
    query = select(Area.district, func.count()).where(Area.unit == unit).group_by(Area.district)
    areas = dict(session.execute(query).all())
    districts = [_describe(district, areas.get(district.code, 0)) for district in stored]
    districts.sort(key=lambda district: -(district.potential or 0))
    election = next((district.election for district in stored), None)
    return DistrictsResponse(unit=unit, election=election, districts=districts)


def _describe(district: ElectionDistrict, areas: int) -> DistrictResponse:
    figures: dict[str, Any] = {}
    votes = Votes(**district.votes) if district.votes else None
    if votes is not None and votes.valid > 0:
        share = votes.party / votes.valid
        figures = {
            "eligible": votes.eligible,
            "turnout": round(votes.voted / votes.eligible, 4),
            "share": round(share, 4),
            "potential": round((votes.eligible - votes.voted) * share),
        }
    borders = [GeoPolygon(**border) for border in district.borders]
    return DistrictResponse(
        code=district.code, name=district.name, borders=borders, areas=areas, **figures
    )


def _districts_by_code(session: Session, unit: str) -> dict[str, ElectionDistrict]:
    query = select(ElectionDistrict).filter_by(unit=unit).order_by(ElectionDistrict.code)
    return {district.code: district for district in session.scalars(query)}
