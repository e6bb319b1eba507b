"""Interprets a single refusal from the SMTP relay."""

import re
from typing import NamedTuple

MAX_REPLY_LENGTH = 200

STATUS = re.compile(r"\b[245]\.\d{1,3}\.\d{1,3}\b")
PLAIN_WORD = re.compile(rf"([A-Za-z]+|{STATUS.pattern})[.,:;]?")
DEAD_ADDRESS = re.compile(
    r"\b5\.1\.(1|2|3|6|10)\b|no such (user|mailbox)|user unknown|unknown user", re.IGNORECASE
)
LIMIT = re.compile(r"\b5\.4\.5\b|quota|limit|exceed|too many|\brate\b|throttl", re.IGNORECASE)
FULL_MAILBOX = re.compile(r"\b[45]\.2\.[123]\b|mailbox|size", re.IGNORECASE)


class Refusal(NamedTuple):
    """The SMTP relay's refusal of a message, which was therefore not sent.

    `is_of_sender` is true if the sender was refused, and `is_of_content` if the content was.
    """

    reply: str
    is_of_sender: bool = False
    is_of_content: bool = False

    @property
    def names_limit(self) -> bool:
        return bool(LIMIT.search(self.reply)) and not FULL_MAILBOX.search(self.reply)

    @property
    def is_permanent(self) -> bool:
        """Whether a retry is futile: a 5xx reply that is not about the sender or a rate limit."""
        return self.reply.startswith("5") and not (self.is_of_sender or self.names_limit)

    @property
    def blames_address(self) -> bool:
        return self.is_permanent and bool(DEAD_ADDRESS.search(self.reply))

    @property
    def status(self) -> str | None:
        """The enhanced status code (RFC 3463), such as `5.1.1`."""
        match = STATUS.search(self.reply)
        return match[0] if match else None


def redact(code: int, reply: bytes, recipient: str) -> str:
    """Return an SMTP reply for logging, without anything that could identify the recipient."""
    private = set(re.findall(r"[^\W_]+", recipient.lower()))
    words = [
        word
        for word in reply.decode(errors="replace").split()
        if PLAIN_WORD.fullmatch(word) and word.lower().rstrip(".,:;") not in private
    ]
    return " ".join([str(code), *words])[:MAX_REPLY_LENGTH]
