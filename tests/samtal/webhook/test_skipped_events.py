"""Tests that a webhook's feed position advances past events it does not subscribe to."""

from pathlib import Path
from typing import Any

from cryptography.fernet import Fernet

from infra.security.encryption import Cipher
from samtal.webhook.deliverer import Deliverer, Key
from samtal.webhook.store import FeedPosition
from tests.samtal.webhook.sample_site import with_atlas

FEED = Key("atlas", "campaign")


def test_feed_position_advances_even_if_no_event_is_delivered(tmp_path: Path) -> None:
    cipher = Cipher([Fernet.generate_key().decode()])
    database = with_atlas(f"sqlite:///{tmp_path}/webhooks.db", cipher)
    events = [
        {"type": "campaign.area_assigned.v1", "position": position, "epoch": "one"}
        for position in range(1, 7)
    ]

    def read(source: str, after: int, epoch: str) -> dict[str, Any]:
        return {"items": events[after : after + 3]}

    deliverer = Deliverer(database, cipher, read, [])
    assert [deliverer.deliver(FEED) for _ in range(3)] == [True, True, False]
    with database.read_only() as session:
        assert session.get_one(FeedPosition, FEED).position == 6
    database.close()
