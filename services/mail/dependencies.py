"""The dependencies that only mail needs."""

from infra.service import Service
from infra.transport.rpc.client import RpcClient
from services.mail.lookups import Lookups


class MailBase(Service):
    """Base class for the entry points that call other services."""

    rpc = RpcClient()

    def lookups(self) -> Lookups:
        return Lookups(self.rpc)
