"""Does what the mail service does: asks for addresses, and reports bounces and choices."""

from contextlib import closing
from typing import Any
from uuid import UUID

from infra.contracts.recipients import (
    AudiencePage,
    AudienceRequest,
    RecipientsRequest,
    RecipientsResponse,
)
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.security.encryption import Cipher
from services.membership.member_details.index_keys import Vaults
from services.membership.member_details.vault import Vault
from services.membership.register.correspondence.audience import list_audience
from services.membership.register.correspondence.recipients import get_recipients
from services.membership.register.opt_outs.contact_updates import (
    BounceData,
    CallChoiceData,
    apply_bounces,
    apply_call_choices,
)
from tests.conftest import System
from tests.support.answer_links import database_of
from tests.support.process import DATA_KEY


def recipients(database: Database, vault: Vault, *ids: UUID, **options: Any) -> RecipientsResponse:
    request = RecipientsRequest(person_ids=list(ids), purpose="Utskick", **options)
    with database.transaction() as session:
        return get_recipients(session, vault, request, "service:mail")


def bounce_of(database: Database, vault: Vault, person_id: UUID) -> BounceData:
    """Return the event that reports a bounce of the person's current address."""
    (recipient,) = recipients(database, vault, person_id).recipients
    return BounceData(person_id=person_id, address_id=recipient.address_id, since=clock.now())


def handle_bounces(database: Database, *bounces: BounceData) -> None:
    with database.transaction() as session:
        apply_bounces(session, bounces)


def bounce(database: Database, vault: Vault, person_id: UUID) -> None:
    handle_bounces(database, bounce_of(database, vault, person_id))


def flag_address(system: System, person_id: str) -> None:
    """Like `bounce`, in the database of a running system."""
    with closing(database_of(system.running["membership"], "membership")) as database:
        bounce(database, Vaults(Cipher([DATA_KEY])).open(database), UUID(person_id))


def choose_calls(database: Database, person_id: UUID, *versions: int) -> None:
    """Handle a person's choices in this order. An odd version says "do not call"."""
    choices = [
        CallChoiceData(person_id=person_id, do_not_call=version % 2 == 1, version=version)
        for version in versions
    ]
    with database.transaction() as session:
        apply_call_choices(session, choices)


def audience(database: Database, **changes: Any) -> AudiencePage:
    request = AudienceRequest(**{"units": ["SE"], **changes})
    with database.read_only() as session:
        return list_audience(session, load_tree(session), request)
