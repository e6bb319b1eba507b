"""Makes the process that runs the demo's services faster to fill."""

from infra.config import Config
from infra.database import Database
from infra.events.relay import Relay

RELAY_PAUSE_SECONDS = 0.5


def tune_for_filling(settings: Config) -> None:
    """Trade durability and latency for throughput, if this process runs the demo on SQLite."""
    if settings.is_demo and settings.database_url is None:
        Database.waits_for_disk = False
        Relay.min_pause_seconds = RELAY_PAUSE_SECONDS
