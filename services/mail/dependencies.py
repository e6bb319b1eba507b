"""The dependencies that only mail needs."""

from infra.rpc.client import RpcClient
from infra.service import Service
from services.mail.lookups import Lookups


class MailBase(Service):
    """Base class for the entry points that call other services."""

    call_access = RpcClient("access")
    call_campaign = RpcClient("campaign")
    call_membership = RpcClient("membership")
    call_metrics = RpcClient("metrics")
    call_training = RpcClient("training")

    def lookups(self) -> Lookups:
        clients = {
            "access": self.call_access,
            "campaign": self.call_campaign,
            "membership": self.call_membership,
            "metrics": self.call_metrics,
            "training": self.call_training,
        }
        return Lookups(clients, self.tokens.for_service(self.name))
