from infra.database.paging import Page
from infra.http.responses import response_to
from tests.switches import count_switches


def test_serialising_a_long_page_yields_to_other_requests() -> None:
    with count_switches() as switches:
        response = response_to(Page(list(range(500)), None))

    assert response.json == {"items": list(range(500)), "next": None}
    assert switches.call_count == 4
