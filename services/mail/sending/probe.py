"""Tests whether the SMTP relay accepts mail, so that pages can explain a missing sign-in code.

Only members are sent codes, so showing whether a real code was sent would reveal who is a member.
"""

import time
from contextlib import suppress

from infra.config import Config
from infra.core.concurrency import call_in_background, time_limit
from services.mail.sending.refusals import Refusal
from services.mail.sending.transports import Envelope, ServerDown, open_transport

PROBE_TIMEOUT_SECONDS = 5.0
CACHE_SECONDS = 10
WAIT_SECONDS = 2


class SmtpRelayProbe:
    """Tests whether the SMTP relay accepts mail, and caches the result to avoid flooding it."""

    def __init__(self) -> None:
        self._due_at = 0.0

    def is_refused(self, settings: Config) -> bool:
        """Whether the SMTP relay is down or refuses mail. False while it has not yet answered."""
        if time.monotonic() >= self._due_at:
            self._due_at = time.monotonic() + CACHE_SECONDS
            self._wait_for_answer = call_in_background(lambda: _is_refused(settings))
        with suppress(TimeoutError), time_limit(WAIT_SECONDS, TimeoutError):
            return self._wait_for_answer()
        return False


def _is_refused(settings: Config) -> bool:
    """Test the SMTP relay by starting a message to our own sender, and aborting before DATA."""
    own = settings.mail.sender.addr_spec
    try:
        with open_transport(settings, PROBE_TIMEOUT_SECONDS) as transport:
            reply = transport.send(Envelope(own, own, b""), begin=lambda: False)
    except ServerDown:
        return True
    return isinstance(reply, Refusal) and not reply.blames_address
