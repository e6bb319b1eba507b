"""The dependencies that only membership's routes need."""

from typing import Any

from nameko.extensions import DependencyProvider
from sqlalchemy.orm import Session

from infra import context
from infra.config import Config
from infra.organisation.tree import Tree
from infra.organisation.units import VersionCache, load_tree
from infra.security.encryption import Cipher
from infra.service import Provider, Service
from services.membership.personal_data.vault import Vault, Vaults, check_key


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
