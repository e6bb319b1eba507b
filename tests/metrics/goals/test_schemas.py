"""Tests the JSON serialisation of goal responses."""

from infra.formats import json
from infra.validation.schema import dump
from services.metrics.goals.schemas import RemainderResponse


def test_whole_number_is_serialised_without_decimal_point() -> None:
    shown = dump(RemainderResponse, RemainderResponse(value=5, target=0.5))
    assert json.dumps(shown) == b'{"value":5,"target":0.5}'
