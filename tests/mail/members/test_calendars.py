"""Tests for the feed of a member's own calendar."""

from typing import Any
from uuid import uuid4

import pytest

from infra.domain.correspondence.occasions import OwnActivitiesRequest
from infra.errors import Unavailable
from services.mail.lookups import Lookups
from services.mail.members.calendars import fetch_own_occasions


@pytest.mark.parametrize("down", ["campaign", "training"])
def test_calendar_is_unavailable_while_a_service_is_down(down: str) -> None:
    def answer(*_: Any, **__: Any) -> Any:
        return {"member_id": str(uuid4()), "items": []}

    def fail(*_: Any, **__: Any) -> Any:
        raise Unavailable("No reply.")

    lookups = Lookups({"campaign": answer, "training": answer, down: fail}, "token")

    with pytest.raises(Unavailable, match=f"{down} does not answer"):
        fetch_own_occasions(lookups, OwnActivitiesRequest(token="k" * 43))
