"""The dependencies that only membership's routes need."""

from typing import Any

from nameko.extensions import DependencyProvider
from sqlalchemy.orm import Session

from infra import context
from infra.config import Config
from infra.organisation.tree import Tree
from infra.organisation.units import VersionCache, load_tree
from infra.security.encryption import Cipher
from infra.service import Service
from services.membership.personal_data.vault import Vault, Vaults, check_key


class VaultsProvider(DependencyProvider):
    """`self.vaults`: opens the vault of personal data with the installation's keys."""

    def setup(self) -> None:
        self._vaults = Vaults(Cipher(self.container.settings.secrets.data_keys))

    def get_dependency(self, worker_ctx: Any) -> Vaults:
        return self._vaults


class TreeProvider(DependencyProvider):
    """`self.tree`: the unit tree as committed; membership owns it and needs no copy."""

    def setup(self) -> None:
        self._tree = VersionCache(load_tree)

    def get_dependency(self, worker_ctx: Any) -> VersionCache[Tree]:
        return self._tree


class MembershipRoutesBase(Service):
    """The vault, and the unit tree that membership owns."""

    vaults = VaultsProvider()
    tree = TreeProvider()

    @classmethod
    def check_settings(cls, settings: Config, session: Session) -> None:
        check_key(session, Cipher(settings.secrets.data_keys))

    def open_vault(self) -> Vault:
        """Call it before a transaction begins: the first call may need one of its own."""
        vault: Vault = self.vaults.open(self.database, context.current().sender or "")
        return vault

    def unit_tree(self, session: Session, *, lock: bool = False) -> Tree:
        """The organisation as committed; with `lock`, it does not change before the commit."""
        tree: Tree = self.tree.get(session, lock=lock)
        return tree
