"""Stores a member's gender, if they chose to state it."""

from infra.errors import Conflict
from services.membership.members.models import Member
from services.membership.personal_data.vault import Vault

GENDERS = ("woman", "man")


def set_gender(member: Member, gender: str | None, vault: Vault) -> None:
    """Store the gender in the member's encrypted data. None removes the stored gender.

    The caller must hold the row lock.
    """
    if not member.personal:
        raise Conflict("The member has been erased or merged.")
    personal = vault.decrypt(member.personal)
    if personal.get("gender") != gender:
        member.personal = vault.encrypt(personal | {"gender": gender})
