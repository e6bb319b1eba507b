from collections.abc import Mapping
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.queries import get_row
from infra.errors import NotFound
from services.membership.personal_data.vault import Vault
from services.membership.prospects.models import DELETED, PERSONAL_FIELDS, WITHDRAWN, Prospect


def get_prospect(session: Session, prospect_id: UUID, *, lock: bool = False) -> Prospect:
    """Return the prospect. Raises NotFound if it is unknown, deleted or withdrawn."""
    prospect = get_row(session, Prospect, prospect_id, lock=lock)
    if prospect.status in (DELETED, WITHDRAWN):
        raise NotFound("There is no such prospect.")
    return prospect


def decrypt_prospect(vault: Vault, prospect: Prospect) -> Mapping[str, object]:
    """Return a prospect's decrypted personal fields.

    Every field is None if the prospect has joined the party.
    """
    personal = vault.decrypt(prospect.personal or b"")
    return {name: personal.get(name) for name in PERSONAL_FIELDS}
