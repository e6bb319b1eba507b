"""A webhook deliverer that reads its events from a feed in memory."""

import json
from collections.abc import Collection
from ipaddress import ip_network
from uuid import UUID

from cryptography.fernet import Fernet

from infra.database import Database
from infra.events.event import routing_key
from infra.events.feed_table import Entry, Page
from infra.security.encryption import Cipher
from services.access.webhooks import replays
from services.access.webhooks.deliverer import Deliverer
from services.access.webhooks.leases import Key
from services.access.webhooks.replays import Move
from services.access.webhooks.schemas import ReplayRequest
from tests.access.webhooks.sample_site import LOGGED

HERE = [ip_network("127.0.0.0/8")]
FEED = Key("atlas", "campaign")


def event(position: int, kind: str = LOGGED) -> Entry:
    event_id = UUID(int=position)
    body = {"id": str(event_id), "type": kind, "position": position, "epoch": "one", "data": {}}
    return Entry(position, event_id, routing_key(kind), json.dumps(body).encode(), "one")


class Feed(list[Entry]):
    """An in-memory campaign event feed with three events per page."""

    def read(
        self, after: int, limit: int, names: Collection[str] | None = None, epoch: str | None = None
    ) -> Page:
        assert epoch == "one"
        entries = [entry for entry in self if entry.position > after][:3]
        return Page(entries, after + len(entries), len(self), "one", 0)


CIPHER = Cipher([Fernet.generate_key().decode()])


def deliverer_of(database: Database, *events: Entry, cipher: Cipher = CIPHER) -> Deliverer:
    return Deliverer(database, cipher, {"campaign": Feed(events)}, HERE)


def replay(database: Database, after: int | None = None) -> None:
    moves = [] if after is None else [Move("campaign", after, Page([], after, after, "one", 0))]
    with database.transaction() as session:
        replays.apply(session, "atlas", ReplayRequest(after=after), moves)
