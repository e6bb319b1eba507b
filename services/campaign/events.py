"""The base class of the campaign service's events, which its README lists."""

from dataclasses import dataclass
from typing import Literal

from infra.contracts.mail_requests import MailRequest
from infra.events.event import DomainEvent


class CampaignEvent(DomainEvent, source="campaign"):
    """Base class for the events that the campaign service publishes."""


@dataclass(frozen=True, kw_only=True)
class MailRequested(MailRequest, CampaignEvent, subject="mail/{kind}"):
    """The mail service is asked to send a mail of this `kind`.

    `to_ids` are the ids of people, or of records such as proposals.
    """

    kind: Literal["host_accepted", "host_declined", "proposal_outcome", "signup_refused"]
