"""A helper script that checks whether queries to an unresponsive database time out.

It runs in its own process, monkey-patched like a service.
"""

import samtal.installation.runner  # noqa: F401, I001  it patches the standard library, so it comes first

import json
import sys

import eventlet
from sqlalchemy import text

from infra.database import psycopg_eventlet
from infra.database import DATABASE_ERRORS, Database

LIMIT = 30.0

psycopg_eventlet.SILENCE_TIMEOUT_SECONDS = 0.5
database = Database(sys.argv[1], "test")


def ask(statement="SELECT 1"):
    try:
        with eventlet.Timeout(LIMIT), database.read_only() as session:
            session.execute(text(statement))
    except DATABASE_ERRORS:
        return "away"
    except eventlet.Timeout:
        return "waited for ever"
    return "answered"


assert ask() == "answered"
with database.read_only() as first:
    # The server must cancel a slow statement before the service takes it for a silent server.
    assert first.scalar(text("SHOW statement_timeout")) == "14s"
assert ask("SELECT pg_sleep(1)") == "away"
with psycopg_eventlet.statement_timeout(10):
    assert ask("SELECT pg_sleep(1)") == "answered"
print("connected", flush=True)
sys.stdin.readline()
found = {"on an old connection": ask(), "on a new connection": ask()}
print(json.dumps(found), flush=True)
