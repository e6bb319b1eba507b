"""The enhanced status codes of mail servers (RFC 3463)."""

import re

STATUS = re.compile(r"\b[245]\.\d{1,3}\.\d{1,3}\b")

DEAD_ADDRESS = {"5.1.1", "5.1.2", "5.1.3", "5.1.6", "5.1.10", "5.2.1"}
"""No such mailbox or domain, a malformed address, or a mailbox that has moved or is disabled."""


def status_of(reply: str) -> str | None:
    """Return the first status code in a server's reply, such as `5.1.1`."""
    match = STATUS.search(reply)
    return match[0] if match else None


def is_dead_address(status: str | None) -> bool:
    """Whether the status blames the address. A full mailbox or a spam filter does not."""
    return status in DEAD_ADDRESS
