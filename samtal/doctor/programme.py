"""Checks that all services run the same programme."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from contextlib import suppress

import click

from infra.programme.current import PROGRAMME
from samtal.client import Client
from samtal.doctor.finding import Finding

REMEDY = "Give the services and this command the same SAMTAL_PROGRAMME, and restart the services"


def findings(client: Client, services: Iterable[str]) -> Iterator[Finding]:
    by_digest = defaultdict(list)
    for service in services:
        # A service that is not ready has a finding of its own.
        with suppress(click.ClickException):
            by_digest[client.get_once(service, "/health/ready")["programme"]].append(service)
    running = "; ".join(f"{digest} in {', '.join(names)}" for digest, names in by_digest.items())
    own = f"{PROGRAMME.folder} has the digest {PROGRAMME.digest}"
    if len(by_digest) > 1:
        text = f"the services run different programmes: {running}. {own}. {REMEDY}"
        yield Finding(False, "programme", text)
    elif PROGRAMME.digest in by_digest:
        yield Finding(True, "programme", own)
    elif by_digest:
        yield Finding(False, "programme", f"{own}, but it is {running}. {REMEDY}")
