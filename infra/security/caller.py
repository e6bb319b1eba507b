"""Who makes a request, according to its token."""

from collections.abc import Iterable
from dataclasses import asdict, dataclass
from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import UUID

from infra.core.errors import Forbidden, recheck_after_pending_events
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.security.scopes import CONNECTION_SCOPES, STABLE_ONLY

NO_UNIT = ""
"""The `unit` value of a token that gives access only to a member's own pages."""

CONFIRMATION_PERIOD = timedelta(minutes=5)


@dataclass(frozen=True, slots=True)
class LinkSession:
    """The session of a volunteer's phone that has opened a link for reporting door-knocking.

    `until` is the time when the link expires. `campaign_id` is the campaign of its canvass.
    `canvass_started_at` identifies that canvass, whichever of its links the phone has opened.
    """

    id: UUID
    opened_at: datetime
    until: datetime
    campaign_id: UUID | None = None
    canvass_started_at: datetime | None = None

    def as_claim(self) -> dict[str, str]:
        return {name: str(value) for name, value in asdict(self).items() if value is not None}

    @classmethod
    def from_claim(cls, claim: Any) -> "LinkSession":
        opened_at, until = (datetime.fromisoformat(claim[name]) for name in ("opened_at", "until"))
        campaign_id = UUID(str(claim["campaign_id"])) if "campaign_id" in claim else None
        start = claim.get("canvass_started_at")
        return cls(
            UUID(str(claim["id"])),
            opened_at.astimezone(UTC),
            until.astimezone(UTC),
            campaign_id,
            datetime.fromisoformat(start).astimezone(UTC) if start else None,
        )


@dataclass(frozen=True, slots=True)
class Person:
    """A member who has signed in.

    `roles` are the member's roles in the token's unit. `reach` is the highest unit in which this
    session may act as an officer, or None if the member signed in with a mailed code. It applies to
    all of the session's tokens, each of which is for one unit. `verified_at` is when they last used
    a passkey or single sign-on.
    """

    member_id: UUID
    session_id: UUID
    roles: tuple[str, ...] = ()
    reach: str | None = None
    verified_at: datetime | None = None

    def require_recent_auth(self) -> None:
        """Raise Forbidden unless the person used a passkey or single sign-on within 5 minutes."""
        if self.verified_at is None or self.verified_at + CONFIRMATION_PERIOD < clock.now():
            text = "Confirm who you are with your passkey, and try again."
            raise Forbidden(text, code="confirmation_needed")

    def as_claim(self) -> dict[str, Any]:
        return {
            "session_id": str(self.session_id),
            "roles": list(self.roles),  # As in JSON, so that it equals a stored claim.
            "reach": self.reach,
            "verified_at": self.verified_at and self.verified_at.isoformat(),
        }

    @classmethod
    def from_claim(cls, subject: str, claim: Any) -> "Person":
        verified_at = claim["verified_at"] and datetime.fromisoformat(claim["verified_at"])
        roles = tuple(map(str, claim["roles"]))
        return cls(
            UUID(subject), UUID(str(claim["session_id"])), roles, claim["reach"], verified_at
        )


# Tracers record the `repr` of a worker's context data, which must not say who the caller is.
@dataclass(frozen=True, slots=True, repr=False)
class Caller:
    """An authenticated caller, with access to one unit and that unit's descendants.

    If `sources` is set, the token is valid only for the listed services. If `resource` is set, the
    token is valid only for that record. `session` is set for a volunteer who opened a door-knocking
    link, and `person` for a member who has signed in.
    """

    subject: str
    scopes: frozenset[str]
    unit: str
    expires: float
    sources: frozenset[str] | None = None
    session: LinkSession | None = None
    resource: str | None = None
    issued: float = 0
    person: Person | None = None
    events: frozenset[str] | None = None
    """The event types that the caller may read from the feeds. None stands for all of them."""

    def __repr__(self) -> str:
        """Return only the caller's name for logs, so that debugging output has no personal data."""
        return self.logged_as

    @property
    def name(self) -> str:
        """The id of the record that the token is limited to, or else the token's subject."""
        return self.resource or self.subject

    @property
    def logged_as(self) -> str:
        """The caller's identifier in logs. For a signed-in person, it is their session id.

        A member id is personal data, and must not be logged.
        """
        return str(self.person.session_id) if self.person else self.name

    def require(self, scope: str) -> None:
        """Raise Forbidden unless the token has `scope`, and for `ops` covers the whole party."""
        if scope not in self.scopes:
            remedy = "Use a token that has it."
            if STABLE_ONLY in self.scopes and scope in CONNECTION_SCOPES:
                remedy = "Ask the party's chair or the operator to add it to the connection."
            raise Forbidden(f"The token lacks the scope {scope}. {remedy}", missing_scope=scope)
        if scope == "ops" and self.unit != ROOT:
            raise Forbidden("The scope ops needs a token whose unit is the whole organisation.")

    def require_person(self) -> Person:
        """Return the member who has signed in. Raises Forbidden for any other token."""
        if self.person is None:
            raise Forbidden("The token is not a person's. Sign in as a member.")
        return self.person

    def require_recent_auth(self) -> None:
        """Raise Forbidden if the caller is a person who has not recently re-authenticated."""
        if self.person is not None:
            self.person.require_recent_auth()

    def check_resource(self, path_values: Iterable[object]) -> None:
        """Raise Forbidden if the token is for a single record whose id is not in the URL path."""
        if self.resource is not None and self.resource not in map(str, path_values):
            raise Forbidden("The token is for something else. Use another token.")

    def can_access(self, tree: Tree, unit: str) -> bool:
        """Whether the caller's token covers `unit`."""
        return self.unit == ROOT or tree.within(unit, self.unit)

    def require_access(self, tree: Tree, unit: str) -> None:
        """Raise Forbidden unless the caller's token covers `unit`."""
        if not self.can_access(tree, unit):
            # The unit, or the caller's own, may be new or may just have moved.
            text = "The token does not reach the unit. Check the code, or use a token that does."
            raise recheck_after_pending_events(Forbidden(text))
