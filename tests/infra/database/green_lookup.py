"""A helper script that connects to a database by names that only a scripted lookup knows.

It runs in its own process, monkey-patched like a service.
"""

import samtal.installation.runner  # noqa: F401, I001  it patches the standard library, so it comes first

import socket
import sys

import eventlet
from sqlalchemy import make_url, text
from sqlalchemy.exc import OperationalError

from infra.database import Database, psycopg_eventlet

psycopg_eventlet.LOOKUP_TIMEOUT_SECONDS = 0.2
url = make_url(sys.argv[1])
look_up = socket.getaddrinfo


def scripted(host, *more, **named):
    if host == "silent.invalid":
        eventlet.Event().wait()
    if host == "unknown.invalid":
        raise socket.gaierror
    return look_up("127.0.0.2", *more, **named) + look_up(url.host, *more, **named)


socket.getaddrinfo = scripted
for names in sys.argv[2:]:
    query = {"host": [f"{name}.invalid:{url.port}" for name in names.split(",")]}
    named_url = url._replace(host=None, port=None).update_query_dict(query)
    try:
        with Database(named_url.render_as_string(False), "test").read_only() as session:
            print(session.scalar(text("SELECT 'answered'")))
    except OperationalError as error:
        print(error.orig)
