"""Indexes the columns in which an erasure or an export looks for one member."""

from alembic import op

from infra.database.migrations.operations import where

revision = "references_to_members"
down_revision = "corrected_matches"

REFERENCES = {
    "access_log": ("who",),
    "audit_entry": ("who",),
    "different_members": ("second",),
    "member": ("recruited_by", "invited_by", "registered_by"),
    "member_call": ("who",),
    "nomination": ("nominator_id", "nominee_id"),
    "prospect": ("invited_by",),
    "prospect_ask": ("by", "who"),
    "sign_in_change": ("who",),
}
IMPORT_ROW_INDEXES = (
    "personal_number_index",
    "member_number_index",
    "name_email_index",
    "name_phone_index",
    "name_index",
)


def upgrade() -> None:
    for table, columns in REFERENCES.items():
        for column in columns:
            has_value = where(f'"{column}" IS NOT NULL')
            op.create_index(f"{table}_by_{column}", table, [column], **has_value)
    op.create_index("nomination_unmatched", "nomination", ["unit"], **where("nominee_id IS NULL"))
    for column in IMPORT_ROW_INDEXES:
        # All other rows are found by their `member_id`.
        unlinked = where(f"{column} IS NOT NULL AND (status = 'rejected' OR member_id IS NULL)")
        op.create_index(f"import_row_by_{column}", "import_row", [column], **unlinked)
