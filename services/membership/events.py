"""The base class of the membership service's events, which its README lists."""

from dataclasses import dataclass
from typing import Literal

from infra.contracts.mail_requests import MailRequest
from infra.events.event import DomainEvent


class MembershipEvent(DomainEvent, source="membership"):
    """Base class for the membership service's events."""


@dataclass(frozen=True, kw_only=True)
class MailRequested(MailRequest, MembershipEvent, subject="mail/{kind}"):
    """The mail service is asked to send a mail of this `kind`.

    `to_ids` are the ids of people, or of records such as applications.
    """

    kind: Literal[
        "address_code",
        "code_limit",
        "joining",
        "joining_declined",
        "large_read",
        "list_exported",
        "membership_changed",
        "new_mentee",
        "payment_changed",
        "petition_outcome",
        "prospect_to_check",
        "signature_code",
        "signup_limit",
        "subscription",
    ]
