"""Spares a forked Samtal the work that every fork would repeat, or that finds nothing to do.

A process from `tests.support.process` has none of this, and runs exactly as in production.
"""

import inspect
from types import SimpleNamespace

import nameko.extensions
import orjson
from werkzeug.routing import Rule

from infra.database import engine
from infra.events import local_bus
from services.access.pages.files import load_web_files
from services.campaign.uploads import reader as table_reader
from services.campaign.uploads import reading
from services.membership.importing import entrypoints as importing
from services.membership.importing.background import ImportRunner
from tests.membership.factories.uploads import read_in_process


def prepare_forks() -> None:
    """In the fork server, fill the caches that all forks then inherit."""
    load_web_files(is_demo=False)
    # werkzeug compiles two functions for each route, which build URLs. Samtal calls neither.
    Rule._compile_builder = lambda *_: _build_no_url
    nameko.extensions.inspect = SimpleNamespace(**vars(inspect) | {"getmembers": _find_extensions})


def share_installation() -> None:
    """In a fork that tests share, poll only after a write, and start no reader of files."""
    engine.ACTIVE_SECONDS = 1.5
    engine.RESTING_POLL_SECONDS = 3.5
    # Each commit wakes the consumers, so they poll only to retry dead letters.
    local_bus.POLL_INTERVAL_SECONDS = 20
    importing.ImportRunner = lambda *parts: ImportRunner(*parts, run_reader=read_in_process)
    reading.run_reader = _read_table_in_process


def _build_no_url(*_: object, **__: object) -> None:
    raise AssertionError("A fork cannot build URLs. Remove that economy from `prepare_forks`.")


def _find_extensions(extension, is_wanted):
    """As `inspect.getmembers`, but only the names that hold an extension are looked up."""
    owners = (extension, *type(extension).__mro__)
    names = {name for owner in owners for name, value in vars(owner).items() if is_wanted(value)}
    members = ((name, getattr(extension, name)) for name in sorted(names))
    return [(name, member) for name, member in members if is_wanted(member)]


def _read_table_in_process(_module, task, pieces):
    table = table_reader.read_table(orjson.loads(orjson.dumps(task)), b"".join(pieces))
    yield orjson.loads(orjson.dumps(table))
