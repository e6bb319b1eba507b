from unittest.mock import Mock

import pytest

from infra.config import DEMO_CALLER
from samtal.client import request_id_prefix
from samtal.demo.visitors import find_changed_units

PARENTS = {"SE": None, "blekinge": "SE", "1080": "blekinge", "1082": "blekinge"}


@pytest.mark.parametrize(
    ("origin", "changed"),
    [
        pytest.param({"correlationid": "request"}, {"1082", "blekinge", "SE"}, id="visitor"),
        pytest.param({"correlationid": f"{request_id_prefix(DEMO_CALLER)}01"}, set(), id="demo"),
        pytest.param({"correlationid": "event"}, set(), id="job"),
        pytest.param({"correlationid": "earlier", "causationid": "earlier"}, set(), id="handler"),
        pytest.param({}, set(), id="anonymous"),
    ],
)
def test_only_a_visitors_event_excuses_its_unit_and_those_above(
    origin: dict[str, str], changed: set[str]
) -> None:
    client = Mock()
    event = {"id": "event", "data": {"unit": "1082"}, **origin}
    client.get.return_value = {"items": [event], "next": 1, "head": 1}
    client.pages.return_value = [{"code": code, "parent": above} for code, above in PARENTS.items()]
    assert find_changed_units(client) == changed
