from dataclasses import dataclass
from uuid import UUID

from services.membership.events import MembershipFact


@dataclass(frozen=True, kw_only=True)
class ApplicationSubmitted(MembershipFact, subject="application/{application_id}"):
    """Somebody sent the form for joining, and waits for a mail. It is unverified: count nothing."""

    application_id: UUID


@dataclass(frozen=True, kw_only=True)
class ApplicationDeclined(MembershipFact, subject="application/{application_id}"):
    """A registrar declined a confirmed application for membership."""

    application_id: UUID
