"""Creates format 1's tables, on either kind of database, by taking format 2's back."""

from sqlalchemy import Connection

from infra.database import first_formats, migrate

BACK_TO_FORMAT_1 = {
    "membership": """
        ALTER TABLE member RENAME event_revision TO revision;
        ALTER TABLE member RENAME fee_lowered_from TO once_paid_until;
        ALTER TABLE member ADD own_paid_until DATE;
        ALTER TABLE member DROP renamed_on;
        ALTER TABLE held_role RENAME departure_or_merge_on TO ended_by_departure;
        ALTER TABLE mentorship RENAME departure_or_merge_on TO ended_by_departure;
        ALTER TABLE member_import RENAME is_file_marked_for_deletion TO is_file_erased;
        ALTER TABLE merge_details DROP number;
        ALTER TABLE past_membership ADD later_transfers JSON NOT NULL DEFAULT '[]';
        ALTER TABLE transfer DROP past_number;
        ALTER TABLE sign_in_change RENAME TO address_change;
        DROP INDEX sign_in_change_by_member;
        CREATE INDEX address_change_by_member ON address_change (member_id, at)
    """,
    "campaign": """
        ALTER TABLE activity RENAME capacity TO "limit";
        ALTER TABLE activity DROP series_number;
        ALTER TABLE activity DROP own_fields;
        ALTER TABLE annual_plan_entry RENAME template_version TO version;
        ALTER TABLE annual_plan_entry DROP change_count
    """,
    "training": "ALTER TABLE course RENAME partner_names TO partners",
    "metrics": "ALTER TABLE scoreboard_version RENAME TO board_version",
}


def create_format_2(connection: Connection, service: str) -> None:
    for part in migrate.PARTS:
        migrate._run(connection, part, service, first_formats.REVISION)


def create_format_1(connection: Connection, service: str) -> None:
    create_format_2(connection, service)
    for statement in filter(None, BACK_TO_FORMAT_1.get(service, "").split(";")):
        connection.exec_driver_sql(statement)
