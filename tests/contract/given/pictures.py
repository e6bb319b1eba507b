"""A valid request for each route of pictures and of a unit's public page."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

from tests.contract.given.base import Example
from tests.contract.given.petitions import petition
from tests.support.images import upload_body

if TYPE_CHECKING:
    from tests.contract.given import Given


def _examples(
    service: str, collection: str, variable: str, create: Callable[[Given], str]
) -> dict[str, Example]:
    def with_picture(given: Given) -> str:
        owner = create(given)
        getattr(given, service).write("PUT", f"/{collection}/{owner}/picture", upload_body())
        return owner

    path = f"/{collection}/{{{variable}}}/picture"
    return {
        f"{service} PUT {path}": Example(lambda _: upload_body(), replay="harmless"),
        f"{service} DELETE {path}": Example(replay="harmless"),
        f"{service} GET {path}/{{name}}": Example(
            path={variable: with_picture, "name": lambda _: "small.jpg"}
        ),
    }


EXAMPLES = {
    **_examples("campaign", "activities", "activity_id", lambda given: given.campaign.activity()),
    **_examples("membership", "petitions", "petition_id", petition),
    **_examples("membership", "units", "code", lambda given: given.membership.unit()),
    "membership PUT /units/{code}/public-page": Example(
        lambda _: {"shows_members": True},
        path={"code": lambda given: given.branch},
        replay="harmless",
    ),
}
