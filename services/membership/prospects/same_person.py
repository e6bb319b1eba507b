"""Deduplicates prospects who register more than once in the same unit."""

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from infra.database import advisory_lock
from services.membership.personal_data.normalisation import fold_name
from services.membership.personal_data.vault import Vault
from services.membership.prospects.models import OPEN_STATUSES, Prospect

REGISTRATIONS_LOCK = 20191114


def find_same_person(session: Session, vault: Vault, requested: Prospect) -> Prospect | None:
    """Lock and return the unit's open prospect with the same e-mail or phone, if any.

    Relatives can share contact details, so a prospect with a different first name is not a match.
    """
    marks = {"email_mark": requested.email_mark, "phone_mark": requested.phone_mark}
    same = [getattr(Prospect, name) == mark for name, mark in marks.items() if mark is not None]
    if not same:
        return None
    # Serialise registrations, because concurrent requests would not see each other's new prospect.
    advisory_lock(session, REGISTRATIONS_LOCK)
    query = select(Prospect).where(
        Prospect.unit == requested.unit, Prospect.status.in_(OPEN_STATUSES), or_(*same)
    )
    first_name = _first_name(vault, requested)
    for prospect in session.scalars(query.order_by(Prospect.id).with_for_update()):
        if first_name is None or _first_name(vault, prospect) in (first_name, None):
            return prospect
    return None


def renew_registration(vault: Vault, prospect: Prospect, requested: Prospect) -> None:
    """Merge a repeat registration into the existing prospect. New details replace old ones."""
    new = {name: value for name, value in _personal(vault, requested).items() if value is not None}
    prospect.personal = vault.encrypt(_personal(vault, prospect) | new)
    prospect.confirmed |= prospect.wish is not None
    prospect.email_mark = requested.email_mark or prospect.email_mark
    prospect.phone_mark = requested.phone_mark or prospect.phone_mark
    prospect.interests = list(dict.fromkeys([*prospect.interests, *requested.interests]))
    prospect.consent_at = max(filter(None, (prospect.consent_at, requested.consent_at)))
    prospect.heard_on = max(prospect.heard_on, requested.heard_on)


def _personal(vault: Vault, prospect: Prospect) -> dict[str, object]:
    personal: dict[str, object] = vault.decrypt(prospect.personal or b"")
    return personal


def _first_name(vault: Vault, prospect: Prospect) -> str | None:
    name = _personal(vault, prospect).get("name")
    return fold_name(str(name)).split()[0] if name else None
