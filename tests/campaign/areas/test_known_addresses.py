"""Tests which addresses are the same. The import form's preview is tested with the same cases."""

import json
from pathlib import Path

import pytest

from services.campaign.areas.known_addresses import find_known, read_address

CASES = json.loads(Path(__file__).with_name("known_addresses.json").read_text(encoding="utf-8"))


@pytest.mark.parametrize("name", CASES)
def test_address_is_known_whichever_details_its_label_has(name: str) -> None:
    stored, known, new = (
        {read_address(label) for label in CASES[name][key]} for key in ("stored", "known", "new")
    )

    assert find_known(known | new, stored) == known
