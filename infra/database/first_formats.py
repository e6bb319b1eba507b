"""Tells format 1 from format 2, and both from anything else that is at the first revision.

Both formats call their schema `initial`, and so does data from before format 1. Only the columns
tell them apart. `0001_schema.py` creates format 2, and `0002_from_format_1.py` turns format 1 into
it. Any other shape must be refused before a migration writes.
"""

from collections.abc import Set
from datetime import timedelta
from typing import NamedTuple

from sqlalchemy import Connection, text

from infra.core.errors import ConfigError
from infra.database.needed_columns import REPAIR, Column, UnusableTables, read_columns

REVISION = "initial"

# A running service keeps its connections. Those of a command, or of another migration, are young.
SERVICE_CONNECTIONS = text("""
    SELECT count(*) FROM pg_stat_activity
    WHERE datname = current_database() AND application_name = current_setting('application_name')
      AND pid <> pg_backend_pid() AND backend_start < now() - :min_age
""")
MIN_CONNECTION_AGE = timedelta(seconds=5)


class Differences(NamedTuple):
    """The columns that only one of the formats has, as `table.column`, separated by spaces."""

    format_1: str = ""
    format_2: str = ""


DIFFERENCES = {
    "membership": Differences(
        format_1="""
            member.revision member.once_paid_until member.own_paid_until
            held_role.ended_by_departure mentorship.ended_by_departure
            past_membership.later_transfers member_import.is_file_erased
            address_change.id address_change.member_id address_change.at address_change.who
            address_change.appoints_in address_change.cause address_change.former
        """,
        format_2="""
            member.event_revision member.fee_lowered_from member.renamed_on
            held_role.departure_or_merge_on mentorship.departure_or_merge_on
            transfer.past_number merge_details.number member_import.is_file_marked_for_deletion
            sign_in_change.id sign_in_change.member_id sign_in_change.at sign_in_change.who
            sign_in_change.appoints_in sign_in_change.cause sign_in_change.former
        """,
    ),
    "campaign": Differences(
        format_1="activity.limit annual_plan_entry.version",
        format_2="""
            activity.capacity activity.series_number activity.own_fields
            annual_plan_entry.template_version annual_plan_entry.change_count
        """,
    ),
    "training": Differences(format_1="course.partners", format_2="course.partner_names"),
    "metrics": Differences(
        format_1="board_version.unit board_version.version",
        format_2="scoreboard_version.unit scoreboard_version.version",
    ),
}


def check_shape(service: str, present: Set[Column], format_2: Set[Column]) -> None:
    """Raise UnusableTables unless the `present` columns are those of format 1 or of format 2.

    A database in between, as from a commit between the two, is measured against format 2.
    """
    only_in_1, only_in_2 = map(_parse, DIFFERENCES.get(service, Differences()))
    format_1 = (format_2 - only_in_2) | only_in_1
    expected = format_2 if present & only_in_2 else format_1
    if missing := expected - present:
        raise UnusableTables(service, "lacks", missing, REPAIR)
    if outdated := (present & only_in_1) - expected:
        raise UnusableTables(service, "mixes two formats, since it has", outdated, REPAIR)


def check_stopped(connection: Connection, service: str) -> None:
    """Raise ConfigError if a service still uses tables of format 1, which it could not survive."""
    only_in_1 = _parse(DIFFERENCES.get(service, Differences()).format_1)
    if connection.dialect.name != "postgresql" or not only_in_1 & read_columns(connection):
        return
    if connection.scalar(SERVICE_CONNECTIONS, {"min_age": MIN_CONNECTION_AGE}):
        raise ConfigError(
            f"{service} is still running on format 1, and would fail on the new tables. Nothing "
            'was migrated. Stop the services, as "From format 1" in CHANGELOG.md says, and run '
            "the command again."
        )


def _parse(names: str) -> set[Column]:
    pairs = (name.split(".") for name in names.split())
    return {(table, column) for table, column in pairs}
