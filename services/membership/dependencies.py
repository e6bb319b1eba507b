"""The dependencies that membership's entrypoints share."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.config import Config
from infra.core.chunks import in_chunks
from infra.core.errors import Unavailable
from infra.domain.organisation.units import VersionCache, load_tree
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.security import context
from infra.security.encryption import Cipher
from infra.service import Service, Shared
from infra.transport.api.arguments import LOCKED
from infra.transport.http import Route
from infra.transport.rpc.client import RpcClient
from infra.transport.workers import Resources
from services.membership.member_details.access_log import log_access
from services.membership.member_details.index_keys import Vaults, check_key
from services.membership.member_details.matches import Duplicate
from services.membership.member_details.permissions import PERSONAL_SCOPE
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import MemberView

CALL_TIMEOUT_SECONDS = 8.0
ENTRIES_PER_TRANSACTION = 2000


def _build_vaults(resources: Resources) -> Vaults:
    settings = resources.settings
    return Vaults(Cipher(settings.secrets.data_keys), settings.single_sign_on_field)


LockedTree = Annotated[Tree, LOCKED]
"""The type of a route's `tree` if no unit may be moved, merged or closed until it has committed.

`@http` sees the mark LOCKED, and gets the argument from `unit_tree(session, lock=True)`.
"""


class EntrypointsBase(Service):
    """Base class that gives entrypoints the vault, the unit tree and clients for other services."""

    vaults = Shared(_build_vaults)
    """Encrypts personal data with the configured keys."""
    tree = Shared(lambda _: VersionCache(load_tree))
    """A cache of the unit tree. This service owns the tree, so it reads its own tables."""

    rpc = RpcClient(CALL_TIMEOUT_SECONDS)

    refusal_purpose = "Registering a member"
    """The purpose written to the access log when a duplicate error reveals that a member exists."""

    @classmethod
    def check_settings(cls, settings: Config, session: Session) -> None:
        check_key(session, Cipher(settings.secrets.data_keys))
        if (
            settings.single_sign_on_field == "personal_number"
            and not PROGRAMME.country.personal_number
        ):
            raise Unavailable(
                "The programme has no personal numbers. "
                "Set SAMTAL_OIDC_MEMBER_FIELD to id or member_number."
            )

    def open_vault(self) -> Vault:
        """Return the vault, which encrypts and decrypts personal data.

        Call this outside a transaction, because the first call may start its own transaction.
        """
        # The sender identifies the caller's token in digests of requests. A job has no sender.
        sender = context.current().sender or ""
        return self.vaults.open(self.database, sender)

    def open_receipt_vault(self) -> Vault:
        return self.open_vault()

    def unit_tree(self, session: Session, *, lock: bool = False) -> Tree:
        """Return the unit tree. If `lock` is true, block changes to the tree until the commit."""
        return self.tree.get(session, lock=lock)

    @contextmanager
    def open_session(self, route: Route, request: Mapping[str, Any]) -> Iterator[Session]:
        """Open the transaction that `@http` passes to a route as `session`.

        `request` has the route's validated arguments by name, such as `headers` and `body`. A GET
        is normally read-only. With the header `X-Purpose` it reads personal data, and therefore
        needs to write to the access log.
        """
        purpose = getattr(request.get("headers"), "purpose", None)
        if purpose is not None:
            # `member_view` needs the vault, whose first opening may start its own transaction.
            self.open_vault()
        writes = route.writes or purpose is not None
        transaction = self.database.transaction if writes else self.database.read_only
        with self.log_refusal(purpose), transaction() as session:
            yield session

    def member_view(
        self, session: Session, purpose: str | None, scope: str = PERSONAL_SCOPE
    ) -> MemberView:
        """Return a builder of member responses, with personal data only if a reason is given.

        With a `purpose`, this opens the vault. A route that starts its own transaction must
        therefore have opened the vault before, for example by taking a `vault` argument.
        """
        who = self.caller.subject
        if purpose is None:
            return MemberView(session, who, purpose=None, vault=None, whole=False)
        self.caller.require(scope)
        may_see_all_details = PERSONAL_SCOPE in self.caller.scopes
        return MemberView(session, who, purpose, self.open_vault(), whole=may_see_all_details)

    @contextmanager
    def log_refusal(self, purpose: str | None) -> Iterator[None]:
        """Log an access if the block raises a duplicate error, since that reveals a member."""
        try:
            yield
        except Duplicate as duplicate:
            self.log_duplicates([duplicate], purpose or self.refusal_purpose)
            raise

    def log_duplicates(self, duplicates: Iterable[Duplicate], purpose: str) -> None:
        """Write to the access log of each member whose existence a duplicate error has revealed."""
        ids = {member_id for duplicate in duplicates for member_id in duplicate.member_ids}
        if ids:
            who = self.caller.subject
            with self.database.transaction() as session:
                log_access(session, who=who, members=ids, purpose=purpose, what="duplicate")

    def log_listed(self, ids: Iterable[UUID], purpose: str, what: str) -> None:
        """Write to the listed people's access logs, in short transactions that block no writers."""
        for chunk in in_chunks(ids, ENTRIES_PER_TRANSACTION):
            with self.database.transaction() as session:
                who = self.caller.subject
                log_access(session, who=who, members=chunk, purpose=purpose, what=what)
