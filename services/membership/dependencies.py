"""The dependencies that only membership's routes need."""

from collections.abc import Sequence
from typing import Any, TypeVar

from eventlet import GreenPool
from nameko.exceptions import RemoteError
from nameko.extensions import DependencyProvider
from sqlalchemy.orm import Session

from infra import context
from infra.config import Config
from infra.errors import Problem
from infra.observability import outages
from infra.organisation.tree import Tree
from infra.organisation.units import VersionCache, load_tree
from infra.rpc.client import RpcClient
from infra.security.encryption import Cipher
from infra.service import Provider, Service
from infra.validation.schema import dump, schema_of
from services.membership.personal_data.vault import Vault, Vaults, check_key

Reply = TypeVar("Reply")

CALL_TIMEOUT_SECONDS = 8.0


class VaultsProvider(Provider):
    """Provides `self.vaults`, which encrypts personal data with the configured keys."""

    def setup(self) -> None:
        self._vaults = Vaults(Cipher(self.resources.settings.secrets.data_keys))

    def get_dependency(self, worker_ctx: Any) -> Vaults:
        return self._vaults


class TreeProvider(DependencyProvider):
    """Provides `self.tree`, a cache of the unit tree.

    The membership service owns the tree, so it reads its own tables.
    """

    def setup(self) -> None:
        self._tree = VersionCache(load_tree)

    def get_dependency(self, worker_ctx: Any) -> VersionCache[Tree]:
        return self._tree


class MembershipRoutesBase(Service):
    """Base class that gives routes the vault and the unit tree."""

    vaults = VaultsProvider()
    tree = TreeProvider()

    @classmethod
    def check_settings(cls, settings: Config, session: Session) -> None:
        check_key(session, Cipher(settings.secrets.data_keys))

    def open_vault(self) -> Vault:
        """Return the vault, which encrypts and decrypts personal data.

        Call this outside a transaction, because the first call may start its own transaction.
        """
        vault: Vault = self.vaults.open(self.database, context.current().sender or "")
        return vault

    def unit_tree(self, session: Session, *, lock: bool = False) -> Tree:
        """Return the unit tree. If `lock` is true, block changes to the tree until the commit."""
        tree: Tree = self.tree.get(session, lock=lock)
        return tree


class CallingBase(Service):
    """Base class for the routes that ask the other services about a person."""

    call_access = RpcClient("access", CALL_TIMEOUT_SECONDS)
    call_campaign = RpcClient("campaign", CALL_TIMEOUT_SECONDS)
    call_mail = RpcClient("mail", CALL_TIMEOUT_SECONDS)
    call_metrics = RpcClient("metrics", CALL_TIMEOUT_SECONDS)
    call_training = RpcClient("training", CALL_TIMEOUT_SECONDS)

    def ask_services(
        self, services: Sequence[str], method: str, request: object, cls: type[Reply]
    ) -> dict[str, Reply]:
        """Call the services in parallel, and return the replies of those that answered.

        Never call this inside a transaction.
        """
        token, body = self.tokens.for_service(self.name), dump(type(request), request)

        def ask(service: str) -> Any:
            outage = outages.calls(self.name, service)
            try:
                reply = getattr(self, f"call_{service}")(f"internal_{method}", token, body=body)
            except (Problem, RemoteError) as error:
                outage.failed(error)
                return None
            outage.succeeded()
            return reply

        schema = schema_of(cls, ignore_unknown=True)
        replies = zip(services, GreenPool().imap(ask, services), strict=True)
        return {service: schema.load(reply) for service, reply in replies if reply is not None}
