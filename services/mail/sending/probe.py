"""Asks the relay whether it takes mail, for the pages that wait for a code.

A refused code cannot tell them: only a member's is sent, so that would reveal the member.
"""

import time
from contextlib import suppress

import eventlet

from infra.config import Config
from services.mail.sending.refusals import Refusal
from services.mail.sending.smtp import Envelope, ServerDown, open_transport

PROBE_TIMEOUT_SECONDS = 5.0
CACHE_SECONDS = 10
WAIT_SECONDS = 2


class SmtpRelayProbe:
    """Shared by the workers of a process, so that requests cannot flood the relay."""

    def __init__(self) -> None:
        self._due_at = 0.0

    def is_refused(self, settings: Config) -> bool:
        """Returns False while a slow relay has not answered."""
        if time.monotonic() >= self._due_at:
            self._due_at = time.monotonic() + CACHE_SECONDS
            self._attempt = eventlet.spawn(_is_refused, settings)
        with suppress(TimeoutError), eventlet.Timeout(WAIT_SECONDS, TimeoutError):
            return bool(self._attempt.wait())
        return False


def _is_refused(settings: Config) -> bool:
    """Offer a message to our own address, and withdraw it before its content."""
    own = settings.mail.sender.addr_spec
    try:
        with open_transport(settings, PROBE_TIMEOUT_SECONDS) as transport:
            reply = transport.send(Envelope(own, own, b""), begin=lambda: False)
    except ServerDown:
        return True
    return isinstance(reply, Refusal) and not reply.blames_address
