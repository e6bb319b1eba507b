"""Imports the fee system's files, and reads what Samtal has to say to it."""

from collections.abc import Collection, Mapping, Sequence

from infra.domain.organisation.units import load_tree
from infra.formats import csv
from infra.security.caller import Caller
from infra.security.scopes import SCOPES
from services.membership.importing.schemas import ImportResponse
from services.membership.register.fee_system import outgoing
from services.membership.register.fees import fee_lists
from tests.membership.factories.changes import Changes
from tests.membership.factories.uploads import OPERATOR, Upload

Rows = Sequence[Mapping[str, object]]


def preview_rows(do: Changes, rows: Rows, caller: Caller = OPERATOR) -> Upload:
    """The rows' keys are the headers. A caller who may do no more imports only fees."""
    headers = list({name: None for row in rows for name in row})
    content = csv.lines([headers, *([row.get(name) for name in headers] for row in rows)])
    is_fees_only = "membership:write" not in caller.scopes
    upload = Upload(
        do.database, do.vault, caller=caller, content=content, is_fees_only=is_fees_only
    )
    return upload.preview()


def import_rows(do: Changes, rows: Rows, **request: bool) -> ImportResponse:
    upload = preview_rows(do, rows)
    return upload.apply(upload.state.counts.ended, **request).state


def missing_in_fee_system(
    do: Changes, scopes: Collection[str] = SCOPES
) -> list[outgoing.FeeSystemChange]:
    """Download what the fee system lacks."""
    with do.database.transaction() as session:
        query = outgoing.FeeSystemQuery(unit="SE", limit=500)
        return list(
            outgoing.send_changes(session, load_tree(session), do.vault, query, scopes).items
        )


def read_fee_list(do: Changes, fee_list: fee_lists.FeeList) -> list[str]:
    with do.database.read_only() as session:
        query = fee_lists.FeesQuery(unit="SE", fee_list=fee_list, limit=500)
        page = fee_lists.list_fees(session, load_tree(session), do.vault, query)
    return sorted(listed_fee.name for listed_fee in page.items)
