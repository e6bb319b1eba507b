from collections.abc import Sequence
from uuid import uuid5

from sqlalchemy.orm import Session

from infra.organisation.tree import Tree
from services.campaign.areas.models import Area
from services.campaign.areas.schemas import AreaRequest, GeoPolygon
from services.campaign.areas.use_cases import create_area
from services.campaign.election_districts.schemas import DistrictRequest


def import_district(
    session: Session, tree: Tree, request: DistrictRequest, borders: Sequence[GeoPolygon]
) -> tuple[list[Area], bool]:
    """Create an area for each border. Returns them, and whether any is new.

    The areas share the households equally. They are not exclusive, since simplified borders
    overlap a little, and officers draw smaller areas within them.
    """
    each, rest = divmod(request.households, len(borders))
    results = []
    for index, border in enumerate(borders):
        area = AreaRequest(
            id=uuid5(request.id, str(index)) if index else request.id,
            unit=request.unit,
            name=f"{request.name} ({index + 1})" if index else request.name,
            polygon=border,
            households=max(1, each + (index < rest)),
            exclusive=False,
        )
        results.append(create_area(session, tree, area))
    return [area for area, _ in results], any(is_new for _, is_new in results)
