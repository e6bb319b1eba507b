from infra.http import MAX_BODY, Created, route
from infra.service import Service
from services.campaign.areas.queries import describe_areas
from services.campaign.election_districts import schemas, use_cases
from services.campaign.election_districts.borders import read_borders


class ElectionDistrictRoutes(Service):
    @route("POST", "/election-districts", "campaign:write", max_body=MAX_BODY)
    def import_election_district(
        self, body: schemas.DistrictRequest
    ) -> Created[schemas.DistrictResponse]:
        """Create an area for each part of an election district.

        The border is converted to degrees and simplified. The areas are not exclusive.
        """
        borders = read_borders(body.geometry)
        with self.transaction_in(body.unit) as (session, tree):
            areas, is_new = use_cases.import_district(session, tree, body, borders)
            response = schemas.DistrictResponse(id=body.id, areas=describe_areas(session, areas))
            return Created(response, is_new)
