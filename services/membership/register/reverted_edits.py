"""Removes what an edit of a member has caused, when the same caller changes the details back.

An edit leaves *traces* in other columns. For example, a treasurer records that Ida has paid for
2027 instead of 2026, which sets `fee_recorded_on`. Lowering the day again would set
`fee_lowered_from`, and Samtal would treat her as somebody who may have paid for 2027.

So `Member.before_edits` remembers the traces that went with the earlier details. They return only
if the same caller brings back exactly those details on the same day, and nobody else has changed
the member meanwhile. That caller could as well have refrained, so this gets round no safeguard.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date, datetime
from typing import NotRequired, TypedDict

import orjson
from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.security import context
from services.membership.member_details.confirmation import backdate_confirmation
from services.membership.member_details.identities import identity_indexes_of
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.fee_system.changes import details_of

REMEMBERED_EDITS = 5


class Traces(TypedDict):
    """The columns that an edit can change besides the details, as JSON."""

    fee_recorded_on: str | None
    fee_lowered_from: str | None
    renamed_on: str | None
    details_changed_at: NotRequired[str | None]
    confirmed_at: str | None
    identified_by: str | None
    has_name_phone_index: bool


@contextmanager
def revertible_edit(session: Session, vault: Vault, member: Member) -> Iterator[None]:
    """Remember the traces before the edit in the `with` block, or bring back remembered ones."""
    details = _hash_details(vault, member)
    traces = _read_traces(member)
    traces_by_details: dict[str, Traces] = {}
    if member.before_edits and member.before_edits["seal"] == _seal(vault, details, traces):
        traces_by_details = dict(member.before_edits["traces"])
    yield
    new_details = _hash_details(vault, member)
    if new_details == details:
        return
    if new_details in traces_by_details:
        _restore_traces(session, vault, member, traces_by_details.pop(new_details))
    else:
        traces_by_details[details] = traces
    latest = list(traces_by_details.items())[-REMEMBERED_EDITS:]
    seal = _seal(vault, new_details, _read_traces(member))
    member.before_edits = {"seal": seal, "traces": latest} if latest else None


def _hash_details(vault: Vault, member: Member) -> str:
    details = details_of(member, vault.decrypt(member.personal))
    # The order of a list makes no difference, and neither does how a value is empty.
    values = {
        name: sorted(value) if isinstance(value, list) else value
        for name, value in details.items()
        if value
    }
    return _hash(vault, [member.id, values])


def _seal(vault: Vault, details: str, traces: Traces) -> str:
    """Return a hash that says who left the member in this state, and on which day."""
    return _hash(vault, [context.current().caller, clock.today(), details, traces])


def _hash(vault: Vault, values: list[object]) -> str:
    return vault.index("edit", orjson.dumps(values, option=orjson.OPT_SORT_KEYS).decode()).hex()


def _read_traces(member: Member) -> Traces:
    return Traces(
        fee_recorded_on=_text(member.fee_recorded_on),
        fee_lowered_from=_text(member.fee_lowered_from),
        renamed_on=_text(member.renamed_on),
        details_changed_at=_text(member.details_changed_at),
        confirmed_at=_text(member.confirmed_at),
        identified_by=member.identified_by,
        has_name_phone_index=member.name_phone_index is not None,
    )


def _restore_traces(session: Session, vault: Vault, member: Member, traces: Traces) -> None:
    member.fee_recorded_on = _day(traces["fee_recorded_on"])
    member.fee_lowered_from = _day(traces["fee_lowered_from"])
    member.renamed_on = _day(traces["renamed_on"])
    changed_at = traces.get("details_changed_at")
    member.details_changed_at = datetime.fromisoformat(changed_at) if changed_at else None
    member.identified_by = traces["identified_by"]
    indexes = identity_indexes_of(vault, vault.decrypt(member.personal))
    is_indexed = traces["has_name_phone_index"]
    member.name_phone_index = indexes["name_phone_index"] if is_indexed else None
    # The edit has removed the payment that confirmed the member, and this one has returned it.
    if traces["confirmed_at"] and member.confirmed_at:
        confirmed_at = datetime.fromisoformat(traces["confirmed_at"])
        if confirmed_at != member.confirmed_at:
            backdate_confirmation(session, member, confirmed_at)


def _text(moment: date | None) -> str | None:
    return moment.isoformat() if moment else None


def _day(text: str | None) -> date | None:
    return date.fromisoformat(text) if text else None
