"""Stores a member's gender, if they chose to state it."""

from dataclasses import dataclass
from typing import Annotated

from infra.errors import Conflict
from infra.validation.fields import Word
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault

GENDERS = ("woman", "man")


@dataclass(frozen=True, kw_only=True)
class GenderRequest:
    gender: Annotated[str | None, Word(*GENDERS)]
    """The gender that the member chose to state. Null removes it."""


def set_gender(member: Member, gender: str | None, vault: Vault) -> None:
    """Store the gender in the member's encrypted data. None removes the stored gender.

    The caller must hold the row lock.
    """
    if not member.personal:
        raise Conflict("The member has been erased or merged.")
    member.check_no_code_name()
    personal = vault.decrypt(member.personal)
    if personal.get("gender") != gender:
        member.personal = vault.encrypt(personal | {"gender": gender})
