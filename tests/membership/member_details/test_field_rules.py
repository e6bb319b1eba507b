"""Tests that the declared member fields match the model, requests and responses."""

from dataclasses import fields
from typing import Any

from sqlalchemy import LargeBinary

from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import (
    COLUMNS,
    PERSONAL_FIELDS,
    UPDATABLE_COLUMNS,
)
from services.membership.member_details.schemas import MemberPatch, MemberRequest, MemberResponse
from services.membership.member_details.vault import PersonalData
from services.membership.member_details.views import ContactResponse, PersonalResponse

SET_BY_JOIN_ONLY = {
    "id",
    "unit",
    "joined_on",
    "source",
    "prospect_id",
    "left_on",
    "departure_reason",
}


def field_names(schema: Any) -> set[str]:
    """Return the schema's field names, with `reason` renamed to `departure_reason`."""
    return {
        "departure_reason" if field.name == "reason" else field.name for field in fields(schema)
    }


def test_every_member_column_has_a_field_rule() -> None:
    assert set(COLUMNS) == {column.key for column in Member.__table__.columns}


def test_personal_data_type_has_exactly_the_encrypted_fields() -> None:
    assert set(PersonalData.__annotations__) == set(PERSONAL_FIELDS)


def test_patch_schema_contains_exactly_the_updatable_fields() -> None:
    assert field_names(MemberPatch) == {*PERSONAL_FIELDS, *UPDATABLE_COLUMNS}


def test_join_request_has_only_fields_that_are_stored() -> None:
    assert field_names(MemberRequest) == {*PERSONAL_FIELDS, *UPDATABLE_COLUMNS, *SET_BY_JOIN_ONLY}


def test_responses_show_only_declared_fields() -> None:
    # `revision` is a hash of the row, and has no column of its own.
    assert field_names(MemberResponse) - set(COLUMNS) == {"revision"}
    assert field_names(ContactResponse) <= set(PERSONAL_FIELDS)


def test_responses_show_every_updatable_field() -> None:
    assert field_names(PersonalResponse) == set(PERSONAL_FIELDS)
    assert set(UPDATABLE_COLUMNS) <= field_names(MemberResponse)


def test_export_omits_only_binary_columns_link_owner_and_undo_notes() -> None:
    binary = {
        column.key for column in Member.__table__.columns if isinstance(column.type, LargeBinary)
    }

    # These serve an undo, and refer to payments, calls, roles and edits that are in the export.
    undo_notes = {"confirmed_for", "before_edits", "departure_request_id"}

    omitted = {name for name, rule in COLUMNS.items() if not rule.exported}
    assert omitted == {*binary, "invited_by", *undo_notes}
