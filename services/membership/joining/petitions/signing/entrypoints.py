"""The public routes with which people sign a petition, and see or withdraw their signature.

They need no access token, so their scope is None. In their docstrings, a "client" is an IP address.
"""

from sqlalchemy.orm import Session

from infra.domain.mailed_codes import wrong_code
from infra.service import http
from infra.validation.schema import EmptyRequest
from services.membership.dependencies import EntrypointsBase
from services.membership.joining.petitions import schemas, signers
from services.membership.joining.petitions.signing import codes, confirming, forms
from services.membership.joining.proofs import ConfirmationResponse, FormResponse, MailedLinkRequest
from services.membership.joining.public_routes import MAX_BODY, client_ip_address
from services.membership.member_details.vault import Vault


class SigningEntrypoints(EntrypointsBase):
    @http("POST", "/signatures", None, max_body=MAX_BODY)
    def submit_signature(
        self, session: Session, vault: Vault, body: schemas.SignatureRequest
    ) -> FormResponse:
        """Sign a petition. The signer confirms with a mailed 12-digit code, valid for 30 minutes.

        One e-mail address gets at most six mails a day, four per client. It then gets one
        notice of the limit. A client may send 200 forms a day, for all petitions together (status
        429).

        A valid `proof` replaces the code, and the mail is then a receipt.
        """
        may_confirm_at_once = body.proof is not None
        tree = self.unit_tree(session, lock=may_confirm_at_once)
        is_confirmed = forms.sign_petition(session, tree, vault, body, client_ip_address())
        return FormResponse(is_confirmed=is_confirmed)

    @http("POST", "/signatures/preview", None, max_body=MAX_BODY)
    def preview_signature(self, vault: Vault, body: MailedLinkRequest) -> schemas.SignaturePreview:
        """Show what the link in a mail with a code for a petition would sign, without signing."""
        # Raise the error after the commit, so that a wrong guess at the code is counted.
        with self.database.transaction() as session:
            preview = codes.preview_form(session, vault, body)
        if preview is None:
            raise wrong_code()
        return preview

    @http("POST", "/signatures/confirm", None, max_body=MAX_BODY)
    def confirm_signature(
        self, vault: Vault, body: schemas.SignatureCodeRequest
    ) -> ConfirmationResponse:
        """Confirm a signature with any code mailed to the signer for it in the last 30 minutes.

        Up to four differently named people can sign from one mailbox. A fifth gets status 409.
        """
        # Check the code in a separate transaction, so that guesses cannot lock the register.
        with self.database.transaction() as session:
            accepted = codes.try_signature_code(session, vault, body)
        if accepted is None:
            raise wrong_code()
        if not accepted.is_repeat:
            with self.database.transaction() as session:
                tree = self.unit_tree(session, lock=True)
                confirming.confirm_form(session, tree, vault, accepted.form_id, body.token)
        return ConfirmationResponse(confirmed=accepted.person)

    @http("POST", "/signatures/lookup", None, max_body=MAX_BODY, writes=False)
    def get_own_signature(
        self, session: Session, vault: Vault, body: schemas.SignatureLinkRequest
    ) -> schemas.OwnSignature:
        """Show a signer what is stored about their signature."""
        return signers.describe_own(session, vault, signers.find_by_link(session, body.token))

    @http("POST", "/signatures/withdraw", None, max_body=MAX_BODY)
    def withdraw_signature(
        self, session: Session, body: schemas.SignatureLinkRequest
    ) -> EmptyRequest:
        """Delete the signer's own signature, if it exists. It no longer counts."""
        if signature := signers.find_by_link(session, body.token):
            signers.withdraw_signature(session, signature)
        return EmptyRequest()
