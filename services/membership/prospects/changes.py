"""Corrects a prospect's details, without overwriting what somebody else has just changed."""

from hashlib import sha256

import orjson
from sqlalchemy.orm import Session

from infra.errors import Conflict
from services.membership.members.schemas import changed_fields
from services.membership.personal_data.name_index import replace_prospect_name
from services.membership.personal_data.vault import Vault
from services.membership.prospects.models import Prospect
from services.membership.prospects.schemas import ProspectPatch
from services.membership.vocabulary.use_cases import check_words


def prospect_revision(prospect: Prospect) -> str:
    """Return a hash of everything that `change_prospect` can overwrite."""
    return sha256((prospect.personal or b"") + orjson.dumps(prospect.interests)).hexdigest()[:16]


def change_prospect(
    session: Session, vault: Vault, prospect: Prospect, changes: ProspectPatch
) -> None:
    """Set the provided fields. The caller must hold the row lock.

    A correction is no new consent, so it does not extend the retention period.
    """
    if prospect.status == "joined":
        raise Conflict("The prospect has joined. Change the member instead.")
    if changes.revision not in (None, prospect_revision(prospect)):
        conflict = Conflict(
            "Somebody changed the prospect after you read it, so nothing was saved. "
            "Read the prospect again, and repeat your change."
        )
        conflict.more["stale"] = True
        raise conflict
    check_words(session, changes)
    provided = changed_fields(changes)
    prospect.interests = provided.pop("interests", prospect.interests)
    stored = vault.decrypt(prospect.personal or b"")
    if (personal := stored | provided) == stored:
        return
    prospect.personal = vault.encrypt(personal)
    email, phone = personal.get("email"), personal.get("phone")
    prospect.email_mark = email and vault.index("email", email.casefold())
    prospect.phone_mark = phone and vault.index("phone", phone)
    replace_prospect_name(session, vault, prospect.id, personal.get("name") or "")
