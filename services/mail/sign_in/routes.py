from infra.correspondence.sign_in import Accepted, SecretMessage
from infra.organisation.tree import ROOT
from infra.rpc.internal import internal
from infra.security.encryption import Cipher
from infra.service import Service
from services.mail.sign_in.use_cases import store_secret


class SignInRoutes(Service):
    @internal("mail:secrets")
    def internal_send_secret(self, body: SecretMessage) -> Accepted:
        """Send a sign-in code or an invitation to a post, ahead of all other mail."""
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            store_secret(session, Cipher(self.settings.secrets.data_keys), body)
        return Accepted()
