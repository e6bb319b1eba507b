"""A valid request for each route of pictures and of a unit's public page."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

from tests.contract.seeded_data.base import Example
from tests.contract.seeded_data.petitions import petition
from tests.support.images import upload_body

if TYPE_CHECKING:
    from tests.contract.seeded_data import SeededData


def _examples(
    service: str, collection: str, variable: str, create: Callable[[SeededData], str]
) -> dict[str, Example]:
    def with_picture(seeded: SeededData) -> str:
        owner = create(seeded)
        getattr(seeded, service).write("PUT", f"/{collection}/{owner}/picture", upload_body())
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
    **_examples("campaign", "activities", "activity_id", lambda seeded: seeded.campaign.activity()),
    **_examples("membership", "petitions", "petition_id", petition),
    **_examples("membership", "units", "code", lambda seeded: seeded.membership.unit()),
    "membership PUT /units/{code}/public-page": Example(
        lambda _: {"shows_members": True},
        path={"code": lambda seeded: seeded.branch},
        replay="harmless",
    ),
}
