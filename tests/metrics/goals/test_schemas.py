"""What a response about goals looks like as JSON."""

from infra.formats import json
from infra.validation.schema import dump
from services.metrics.goals.schemas import RemainderResponse


def test_a_whole_number_has_no_decimal_point() -> None:
    shown = dump(RemainderResponse, RemainderResponse(value=5, target=0.5))
    assert json.dumps(shown) == b'{"value":5,"target":0.5}'
