"""Continues the request that caused a message, in the log, the events and the trace of its mail.

Screening is not traced. Its lookups depend on whether the recipient is a member, and the trace may
be that of a website, which must not learn this.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace

from infra import tracing
from infra.security import context
from infra.tracing import Span
from services.mail.messages.models import Message
from services.mail.sending.batch import Attempt, Batch


@contextmanager
def sending(attempt: Attempt) -> Iterator[None]:
    """Record a span for one e-mail, and give the block's events the id of the message's request."""
    if not attempt.is_logged:
        yield
        return
    message = attempt.message
    span = _start(message, f"send {message.kind}")
    about = replace(
        context.current(),
        correlation_id=message.correlation_id,
        traceparent=tracing.header(span) or message.traceparent,
        # An audience can be the whole party, and no viewer could show all its statements.
        span=None if message.audience else span,
    )
    with tracing.finishing(span), context.use_context(about):
        yield
        if attempt.recorded and attempt.recorded.state != "sent":
            tracing.fail(span, attempt.recorded.reason or attempt.recorded.state)


@contextmanager
def connecting(batch: Batch) -> Iterator[None]:
    """Record the wait for the mail server in the trace of each of the batch's messages."""
    attempts = batch.attempts if tracing.is_enabled() else []
    messages = {attempt.message for attempt in attempts if attempt.is_logged}
    with tracing.finishing(*(_start(message, "connect to mail server") for message in messages)):
        yield


def _start(message: Message, name: str) -> Span:
    span = tracing.start("mail", name, "CLIENT", message.traceparent)
    tracing.describe(span, message.correlation_id)
    return span
