"""Reads the prospects who get a mailing."""

from typing import Any
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.recipients import AudienceRequest, Recipient, RecipientsRequest
from infra.programme.tree import ROOT
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register.correspondence.audience import count_audience, list_audience
from services.membership.register.correspondence.recipients import get_recipients


def listed(session: Session, unit: str = ROOT, **changes: Any) -> list[UUID]:
    request = AudienceRequest(units=[unit], member_list="prospects", **changes)
    ids = list_audience(session, lock_tree(session), request).reachable
    assert count_audience(session, lock_tree(session), request).reachable == len(ids)
    return ids


def recipients(session: Session, vault: Vault) -> list[Recipient]:
    request = RecipientsRequest(person_ids=[*session.scalars(select(Prospect.id))], purpose="Test")
    return get_recipients(session, vault, request, "mail").recipients
