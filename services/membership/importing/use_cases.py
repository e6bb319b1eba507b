"""What an uploader does with an import: create it, choose how to read it, preview and apply.

These functions store the request and set the import's status. `background` does the work.
"""

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Literal

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, TooLarge, invalid
from infra.database import Created
from infra.database.idempotent_create import (
    HasId,
    compared_fields,
    create_one,
    digest,
    matches_request,
)
from infra.database.queries import subtree_condition
from infra.domain.file_parts import MAX_FILE_BYTES
from infra.localisation import clock
from infra.localisation.texts import TEXTS
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.tables.errors import TableError
from services.membership.importing import schemas
from services.membership.importing.details import Details, chosen_columns
from services.membership.importing.files.columns import SKIPPED, check_columns
from services.membership.importing.memory import recall, remember
from services.membership.importing.models import Import, rights_of
from services.membership.importing.register_row import KEY_COLUMNS
from services.membership.member_details.access_log import actor_columns
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault

REREADABLE = ("reading", "read", "previewing", "previewed", "failed")


def create_import(
    session: Session, vault: Vault, caller: Caller, request: schemas.ImportRequest
) -> Created[Import]:
    if request.size > MAX_FILE_BYTES:
        text = (
            f"The file is larger than {MAX_FILE_BYTES // 10**6} MB, which is enough for 100,000 "
            "members. Check that it is the right file, or split it."
        )
        raise TooLarge(text, {"size": [text]})
    now = clock.now()
    upload = Import(
        id=request.id,
        unit=request.unit,
        size=request.size,
        is_fees_only=request.is_fees_only,
        is_complete=False,
        details=vault.encrypt(Details(name=request.name)),
        rights=rights_of(caller),
        status="uploading",
        counts={},
        has_leftovers=False,
        created_at=now,
        expires_at=now + RETENTION.uploads,
        **dict.fromkeys(("attempt", "rows", "rows_done", "rows_listed", "members"), 0),
        **dict.fromkeys(("rows_settled", "missing", "absent", "wrong_fees", "open_questions"), 0),
        **actor_columns(caller.subject),
    )

    def is_replay(stored: Import) -> bool:
        has_same_name = stored.read_details(vault)["name"] == request.name
        return has_same_name and matches_request(stored, request, without=["name"])

    return create_one(session, upload, is_replay=is_replay)


def _note_request(vault: Vault, upload: Import, request: HasId) -> Literal["new", "repeated"]:
    """Remember the request, so that its repetition does not start the work all over again."""
    request_hash = digest(request, request.id).hex()
    if upload.read_details(vault).get("request") == request_hash:
        return "repeated"
    upload.update_details(vault, request=request_hash)
    return "new"


def start_reading(vault: Vault, upload: Import, layout: schemas.LayoutRequest) -> None:
    if _note_request(vault, upload, layout) == "repeated":
        return
    upload.require_status(*REREADABLE)
    upload.discard_attempt("reading")
    upload.update_details(
        vault,
        layout={name: getattr(layout, name) for name in compared_fields(layout)},
        choices=None,
        problem=None,
        findings={},
    )


def start_preview(
    session: Session, tree: Tree, vault: Vault, upload: Import, request: schemas.PreviewRequest
) -> None:
    if _note_request(vault, upload, request) == "repeated":
        return
    upload.require_status("read", "previewing", "previewed")
    details = upload.read_details(vault)
    table = details["table"]
    columns = table["columns"]
    chosen: dict[str, Any] = {"fields": request.fields or [], "answers": {}}
    if request.fields is None:
        chosen = details["choices"] or chosen
    if len(chosen["fields"]) != len(columns):
        raise invalid("fields", f"Send a field or null for each of the {len(columns)} columns.")
    _check_questions(request.answers)
    earlier_imports_answers = recall(session, vault, upload.memory_key)["answers"]
    answers = earlier_imports_answers | chosen["answers"] | request.answers
    fields, answers = _map_columns_to_be_read(table, chosen["fields"], answers)
    choices = {"fields": fields, "answers": answers}
    upload.update_details(vault, choices=choices, findings={}, new_units={})
    _check_fields(chosen_columns(upload.read_details(vault)), upload.fields)
    upload.discard_attempt("previewing")
    counted_condition = subtree_condition(Member.unit, tree, upload.unit) & ~Member.has_code_name
    members = select(func.count()).where(Member.status == "member", counted_condition)
    upload.members = session.scalars(members).one()


def _map_columns_to_be_read(
    table: dict[str, Any], fields: Sequence[str | None], answers: Mapping[str, str]
) -> tuple[list[str | None], dict[str, str]]:
    """Return the fields and answers, with each answer to read a left-out column made a mapping.

    For example, the uploader leaves out the column "Unsubscribed", is asked about it, and answers
    "read". It then gets its likely field. The answer is dropped, so that they can unmap it later.
    """
    fields = list(fields)
    answers = dict(answers)
    for position, column in enumerate(table["columns"]):
        key = f"left_out:{column['name']}"
        if answers.get(key) == "read":
            fields[position] = fields[position] or table["decisive"].get(column["name"])
            del answers[key]
    return fields, answers


def _check_questions(keys: Iterable[str]) -> None:
    """Raise Invalid unless each key names a kind of question that an import asks its uploader.

    A key is a cause with an optional subject, such as "date_order" or "unknown_unit:Lundd". It does
    not check that the question applies to the upload, since only the preview shows that.
    """
    for key in keys:
        cause, _, subject = key.partition(":")
        # The catalogue of screen texts is the only list of all causes.
        texts = TEXTS["import"].get(cause, {})
        # A question's texts have labels for its choices, or name the cause whose labels they share.
        is_question = "choices" in texts or "choices_of" in texts
        takes_subject = "{subject}" in texts.get("title", "")
        if not is_question or (subject and not takes_subject):
            text = "A key names no question. Use the `key` of a finding that has `choices`."
            raise invalid("answers", text)


def _check_fields(columns: Mapping[str, str], fields: list[str]) -> None:
    try:
        check_columns(columns, fields)
    except TableError:
        # Hide the original error: it quotes headers, which are personal data if the row is wrong.
        text = "Use the table's `fields`, each at most once, and either `name` or its two parts."
        raise invalid("fields", text) from None
    if set(columns.values()).isdisjoint(KEY_COLUMNS):
        raise invalid("fields", f"Choose a column for {' or '.join(KEY_COLUMNS)}.")


def start_applying(
    session: Session, vault: Vault, upload: Import, request: schemas.ApplyRequest
) -> None:
    if upload.status in ("applying", "applied"):
        return
    upload.require_status("previewed")
    _check_doubts_answered(upload, request)
    seems_complete = not (upload.lacks_many or upload.is_wrong_year)
    upload.is_complete = seems_complete if request.is_complete is None else request.is_complete
    _remember_choices(session, vault, upload)
    upload.status = "applying"
    upload.rows_done = 0
    upload.has_leftovers = True
    upload.applied_at = clock.now()
    upload.expires_at = upload.applied_at + RETENTION.uploads


def _check_doubts_answered(upload: Import, request: schemas.ApplyRequest) -> None:
    """Raise Conflict if the preview raised a doubt that the uploader has not answered."""
    if upload.open_questions:
        raise Conflict(
            "import_has_open_questions",
            "The file raises questions that have no safe default. Preview it again, with an answer "
            "to each finding whose `is_open` is true.",
        )
    ended = upload.counts.get("ended", 0)
    if upload.ends_many and request.ended != ended:
        text = (
            f"The file ends {ended} of {upload.members} memberships. If that is right, send "
            f"{ended} as `ended`."
        )
        raise Conflict("import_ends_many_memberships", text, {"ended": [text]})
    if upload.is_wrong_year and not request.is_year_checked:
        text = (
            f"The file seems to be for another year: {upload.wrong_fees} fees are older than the "
            "register's, or years ahead. If it is the right file, send true as `is_year_checked`."
        )
        raise Conflict("import_year_unchecked", text, {"is_year_checked": [text]})


def _remember_choices(session: Session, vault: Vault, upload: Import) -> None:
    """Save the uploader's answers and column mapping, to propose them for the unit's next import.

    Only columns that the uploader remapped are saved. If a data row was mistaken for the header
    row, the other columns' names would be personal data.
    """
    details = upload.read_details(vault)
    proposed = {
        column["name"]: column["field"] or SKIPPED for column in details["table"]["columns"]
    }
    chosen = chosen_columns(details)
    corrected = {header: field for header, field in chosen.items() if field != proposed[header]}
    answers = (details["choices"] or {})["answers"]
    # Keep only the answers to questions that this file raised.
    asked = {key: answer for key, answer in answers.items() if key in details["findings"]}
    remember(session, vault, upload.memory_key, corrected, asked)
