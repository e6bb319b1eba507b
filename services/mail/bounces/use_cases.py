from collections.abc import Mapping
from email.headerregistry import Address

import structlog

from infra.chunks import in_chunks
from infra.database import Database
from services.mail.bounces.notifications import failure_statuses, find_delivery_id, parse_headers
from services.mail.deliveries.use_cases import record_bounce
from services.mail.smtp.statuses import is_dead_address

log = structlog.get_logger(__name__)


def record_notifications(
    database: Database, bounce_address: Address, messages: Mapping[int, bytes]
) -> list[int]:
    """Commit the failures among the messages. Returns the UIDs of all sent to a return address."""
    handled, failures = [], []
    for [(uid, raw)] in in_chunks(messages.items(), 1):
        message = parse_headers(raw)
        delivery_id = find_delivery_id(message, bounce_address)
        if delivery_id is None:
            continue
        handled.append(uid)
        if statuses := failure_statuses(message):
            failures.append((delivery_id, all(map(is_dead_address, statuses))))
    if failures:
        with database.transaction() as session:
            for delivery_id, is_dead in sorted(failures):
                record_bounce(session, delivery_id, is_address_dead=is_dead)
    if handled:
        log.info("notifications_read", failures=len(failures), others=len(handled) - len(failures))
    return handled
