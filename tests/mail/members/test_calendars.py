"""Tests for the feed of a member's own calendar."""

from typing import Any
from uuid import uuid4

import pytest

from infra.domain.correspondence.occasions import OwnActivitiesRequest
from infra.errors import Unavailable
from infra.rpc.client import Rpc
from services.mail.lookups import Lookups
from services.mail.members.calendars import fetch_own_occasions


@pytest.mark.parametrize("down", ["campaign", "training"])
def test_calendar_is_unavailable_while_a_service_is_down(down: str) -> None:
    def send(service: str, *_: Any, **__: Any) -> Any:
        if service == down:
            raise Unavailable(f"{service} does not answer.")
        return {"member_id": str(uuid4()), "items": []}

    lookups = Lookups(Rpc(send, lambda: "token"))

    with pytest.raises(Unavailable, match=f"{down} does not answer"):
        fetch_own_occasions(lookups, OwnActivitiesRequest(token="k" * 43))
