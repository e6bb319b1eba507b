"""Starts petitions and signs them."""

from collections.abc import Callable
from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.validation.query_strings import Paging
from services.membership.joining.petitions import signers, use_cases
from services.membership.joining.petitions.models import Petition, Signature
from services.membership.joining.petitions.schemas import (
    PetitionPatch,
    PetitionRequest,
    SignatureCodeRequest,
    SignatureRequest,
)
from services.membership.joining.petitions.signing.codes import try_signature_code
from services.membership.joining.petitions.signing.confirming import confirm_form
from services.membership.joining.petitions.signing.forms import sign_petition
from services.membership.joining.petitions.signing.mails import mails_to
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from tests.membership.joining.applicants import ASA

Travel = Callable[..., None]


class PetitionDrive:
    """A petition, and the people who sign it."""

    def __init__(self, session: Session, vault: Vault, unit: str = "1280", days: int = 30) -> None:
        self.session = session
        self.vault = vault
        self.tree = lock_tree(session)
        last_day = clock.today() + timedelta(days=days)
        request = PetitionRequest(
            unit=unit, title="Bussen", text="Den behövs.", recipient="regionen", last_day=last_day
        )
        use_cases.create_petition(session, self.tree, request)
        self.petition = session.get_one(Petition, request.id)

    def send(self, client: str = "", **changes: Any) -> bool:
        """Send the form, and return whether a proof confirmed it."""
        values = {"token": uuid4().hex, "revision": 1, "name": ASA["name"], "email": ASA["email"]}
        request = SignatureRequest(petition_id=self.petition.id, **values | changes)
        return sign_petition(self.session, self.tree, self.vault, request, client)

    def submit(self, client: str = "", **changes: Any) -> tuple[str, str]:
        """Send the form, and return its token and its code."""
        token = changes.setdefault("token", uuid4().hex)
        self.send(client, **changes)
        return token, self.rows()[-1].code(self.vault.index)

    def confirm(self, token: str, code: str, form_id: UUID | None = None) -> bool:
        request = SignatureCodeRequest(token=token, code=code, form_id=form_id)
        if accepted := try_signature_code(self.session, self.vault, request):
            confirm_form(self.session, self.tree, self.vault, accepted.form_id, token)
        return accepted is not None

    def sign(self, **changes: Any) -> None:
        assert self.confirm(*self.submit(**changes))

    def change(self, **changes: Any) -> None:
        use_cases.change_petition(self.session, self.tree, self.petition, PetitionPatch(**changes))

    def rows(self) -> list[Signature]:
        query = select(Signature).filter_by(petition_id=self.petition.id)
        return list(self.session.scalars(query.order_by(Signature.id)))

    def links(self) -> list[str]:
        """Return the token in each row's mailed link."""
        ids = [signature.id for signature in self.rows()]
        mails = (mails_to(self.session, self.vault, [signature_id])[0] for signature_id in ids)
        return [mail.path.partition("#s=")[2] for mail in mails]

    def names(self) -> list[str]:
        page = signers.list_signers(self.session, self.vault, self.petition, Paging())
        return [signer.name for signer in page.items]
