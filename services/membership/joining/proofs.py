"""Proofs that a browser has confirmed an e-mail address. See docs/rules/signing-in.md.

A proof is returned only to the request that used up a mailed code or link, and the public forms
accept it in place of a new code. It is a signed expiry time, so nothing is stored, and it reveals
nothing to somebody who does not know the e-mail address.
"""

import hmac
from dataclasses import dataclass
from typing import Annotated, NamedTuple
from uuid import UUID

from infra.domain.mailed_codes import LIFETIME, TypedCode
from infra.localisation import clock
from infra.validation.fields import Text
from services.membership.member_details.vault import Vault

Proof = Annotated[str | None, Text(max_length=100)]
"""The `proof` of an earlier confirmation. It is ignored if wrong, old or for another address."""


@dataclass(frozen=True, kw_only=True)
class ConfirmedPerson:
    """Details for the browser's next form. `proof` is valid for 30 minutes, for exactly `email`."""

    name: str
    email: str
    proof: str


@dataclass(frozen=True, kw_only=True)
class ConfirmationResponse:
    """The result of a confirmation. A repeated request succeeds, but `confirmed` is then null."""

    confirmed: ConfirmedPerson | None


@dataclass(frozen=True, kw_only=True)
class FormResponse:
    """The result of sending a form. If `is_confirmed`, its `proof` replaced a code or a link."""

    is_confirmed: bool


@dataclass(frozen=True, kw_only=True)
class MailedLinkRequest:
    """The two values in the fragment of a mailed link, `#code=…&form=…`."""

    form_id: UUID
    code: TypedCode


class AcceptedCode(NamedTuple):
    """The form that a mailed code confirms, and the person and proof to return to the browser."""

    form_id: UUID
    person: ConfirmedPerson | None

    @classmethod
    def repeated(cls, form_id: UUID) -> "AcceptedCode":
        """The result for a form that an earlier request confirmed. It gets no second proof."""
        return cls(form_id, person=None)

    @property
    def is_repeat(self) -> bool:
        return self.person is None


def create_proof(vault: Vault, name: str, email: str) -> ConfirmedPerson:
    """Create a proof for `email`, which must be spelled exactly as in the mail that was sent."""
    expires = str(int((clock.now() + LIFETIME).timestamp()))
    return ConfirmedPerson(name=name, email=email, proof=_sign(vault, expires, email))


def is_valid_proof(vault: Vault, proof: str | None, email: str | None) -> bool:
    """Return whether `proof` was created for exactly this e-mail address, and has not expired."""
    if not proof or not email:
        return False
    expires = proof.partition(".")[0]
    is_genuine = hmac.compare_digest(proof.encode(), _sign(vault, expires, email).encode())
    return is_genuine and clock.now().timestamp() < int(expires)


def _sign(vault: Vault, expires: str, email: str) -> str:
    signature = vault.index("proof", f"{expires}.{email}").hex()
    return f"{expires}.{signature}"
