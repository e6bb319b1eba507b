"""Updates members by the rows of a register, such as those of a monthly import."""

from collections.abc import Sequence
from typing import Any

from sqlalchemy.orm import Session

from infra import clock
from infra.errors import Problem
from infra.idempotent_create import Outcome
from infra.organisation.tree import Tree
from infra.queries import rows_by_id
from services.membership.checks import Reaches
from services.membership.members.models import Member
from services.membership.members.schemas import MemberPatch, MemberRequest, TransferRequest
from services.membership.members.updates import UPDATABLE_FIELDS, update_member
from services.membership.members.use_cases import personal_part, transfer_member
from services.membership.personal_data.identity_indexes import Duplicate
from services.membership.personal_data.vault import Vault


def update_existing(
    session: Session,
    tree: Tree,
    vault: Vault,
    reaches: Reaches,
    requests: Sequence[MemberRequest],
    outcomes: Sequence[Outcome[Member]],
) -> list[Outcome[Member]]:
    """Change the members who exist already, whether a request matched them or was a duplicate."""
    ids = [
        outcome.problem.member_id if isinstance(outcome.problem, Duplicate) else outcome.id
        for outcome in outcomes
    ]
    members = {outcome.id: outcome.thing for outcome in outcomes if outcome.thing is not None}
    members |= rows_by_id(session, Member, set(ids) - members.keys())
    updated = []
    for request, outcome, member_id in zip(requests, outcomes, ids, strict=True):
        member = members.get(member_id)
        if outcome.created or member is None or member.is_hidden or not reaches(member.unit):
            updated.append(outcome)
        else:
            updated.append(_update(session, tree, vault, member, request))
    return updated


def _update(
    session: Session, tree: Tree, vault: Vault, member: Member, request: MemberRequest
) -> Outcome[Member]:
    """Set the details that the request has and the member lacks.

    A detail that the request leaves out stays as it is.
    """
    new = _new_details(vault, member, request)
    has_moved = member.status == "member" and member.unit != request.unit
    try:
        if new or has_moved:
            with session.begin_nested():
                if new:
                    update_member(session, member.id, MemberPatch(**new), vault)
                if has_moved:
                    transfer = TransferRequest(unit=request.unit, on=clock.today())
                    transfer_member(session, tree, member.id, transfer)
    except Problem as error:
        return Outcome(member.id, member, problem=error)
    return Outcome(member.id, member, changed=bool(new) or has_moved)


def _new_details(vault: Vault, member: Member, request: MemberRequest) -> dict[str, Any]:
    stored = vault.decrypt(member.personal)
    stored |= {name: getattr(member, name) for name in UPDATABLE_FIELDS}
    requested = {name: getattr(request, name) for name in UPDATABLE_FIELDS} | personal_part(request)
    new = [
        name
        for name, value in requested.items()
        if value not in (None, [], False) and value != stored.get(name)
    ]
    return {name: getattr(request, name) for name in new}
