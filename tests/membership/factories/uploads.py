"""Takes a file through the steps of an import, without HTTP."""

from base64 import b64encode
from collections import Counter
from contextlib import contextmanager
from datetime import timedelta
from pathlib import Path
from typing import NamedTuple
from unittest.mock import Mock
from uuid import UUID, uuid4

import orjson
from sqlalchemy import func, select

from infra.database import Database
from infra.domain.file_parts import PART_BYTES, FilePartRequest
from infra.domain.organisation.units import VersionCache, load_tree
from infra.localisation import clock
from infra.security import context
from infra.security.caller import Caller, Person
from infra.security.scopes import SCOPES
from services.membership.importing import background, pieces, queries, row_lists, schemas, use_cases
from services.membership.importing.files import reader
from services.membership.importing.models import Import
from services.membership.importing.pieces import ImportPiece
from services.membership.importing.stored_rows import ImportRow
from services.membership.member_details.vault import Vault
from services.membership.roles.held_roles import start_role
from services.membership.roles.schemas import RoleRequest
from tests.membership.factories.members import JOINED, seed_member

REGISTER = Path(__file__).parents[1] / "importing" / "register.xlsx"
"""300 invented people, as untidy as a real register."""

HEADER = "Medlemsnr;Namn;Kommun;Medlem sedan;Betald till;Utträdesdatum;Orsak;Uppdrag"
OPERATOR = Caller("operator", frozenset(SCOPES), "SE", expires=0)


def line(number: str, name: str = "Åsa Ek", paid="", left="", role="", unit="1280") -> str:
    return f"{number};{name};{unit};{JOINED};{paid};{left};{'obetald' if left else ''};{role}"


def read_in_process(task, pieces):
    for answer in reader.run_task(orjson.loads(orjson.dumps(task)), b"".join(pieces)):
        yield orjson.loads(orjson.dumps(answer))


class Stored(NamedTuple):
    """What the database holds of an import: pieces of the uploaded file, and previewed rows."""

    pieces: int
    rows: int


class Upload:
    """An uploaded file that has been read."""

    def __init__(
        self, database: Database, vault: Vault, *lines, caller=OPERATOR, content=b"", **more
    ):
        self.database = database
        self.vault = vault
        self.caller = caller
        vaults = Mock(open=lambda *_: vault)
        self.jobs = background.ImportRunner(
            database, vaults, VersionCache(load_tree), read_in_process
        )
        content = content or "\n".join([HEADER, *lines]).encode()
        request = schemas.ImportRequest(
            unit=caller.unit, name="Åsa Ek.csv", size=len(content), **more
        )
        self.id = request.id
        with self.open() as (session, _):
            use_cases.create_import(session, vault, caller, request)
        # Send the last part first, to test that a file's parts may arrive in any order.
        for offset in reversed(range(0, len(content), PART_BYTES)):
            encoded = b64encode(content[offset : offset + PART_BYTES]).decode()
            with self.open() as (session, upload):
                part = FilePartRequest(offset=offset, content=encoded)
                pieces.store_part(session, vault, upload, part)
        list(self.jobs.read_steps())

    @contextmanager
    def open(self):
        who = self.caller
        about = context.NOTHING.of(who.subject, who.unit, who.person, who.scopes)
        with context.use_context(about), self.database.transaction() as session:
            yield session, session.get(Import, self.id)

    @property
    def state(self) -> schemas.ImportResponse:
        with self.open() as (_, upload):
            return queries.describe_import(self.vault, self.caller, upload)

    @property
    def table(self) -> schemas.ImportTableResponse:
        with self.open() as (_, upload):
            return queries.describe_table(self.vault, upload)

    @property
    def rows(self) -> list[schemas.ImportRowResponse]:
        """The listed rows, which the figures must always equal."""
        with self.open() as (session, upload):
            query = schemas.ImportRowsQuery(limit=500)
            items = row_lists.list_rows(
                session, self.vault, self.caller, upload, query, "Test"
            ).items
        assert Counter(row.status for row in items) == Counter(vars(self.state.counts))
        return list(items)

    @property
    def statuses(self) -> list[str]:
        return [row.status for row in self.rows]

    @property
    def findings(self) -> dict[str, schemas.ImportFinding]:
        with self.open() as (session, upload):
            response = queries.list_findings(load_tree(session), self.vault, upload, "en")
        return {finding.key: finding for finding in response.findings}

    def read(self, **layout) -> "Upload":
        with self.open() as (_, upload):
            use_cases.start_reading(self.vault, upload, schemas.LayoutRequest(**layout))
        list(self.jobs.read_steps())
        return self

    def start_preview(self, fields=None, answers=None) -> None:
        request = schemas.PreviewRequest(
            fields=fields or [c.field for c in self.table.columns], answers=answers or {}
        )
        with self.open() as (session, upload):
            use_cases.start_preview(session, load_tree(session), self.vault, upload, request)

    def preview(self, answers=None, fields=None) -> "Upload":
        self.start_preview(fields, answers)
        list(self.jobs.read_steps())
        return self

    def start_applying(self, ended: int | None = None, **more) -> None:
        with self.open() as (session, upload):
            use_cases.start_applying(
                session, self.vault, upload, schemas.ApplyRequest(ended=ended, **more)
            )

    def apply(self, ended: int | None = None, **more) -> "Upload":
        self.start_applying(ended, **more)
        while self.jobs.apply_step():
            pass
        return self

    def stored(self) -> Stored:
        """Delete the leftovers, and count the pieces and rows that remain."""
        while self.jobs.delete_step():
            pass
        with self.database.read_only() as session:
            count = select(func.count())
            return Stored(
                pieces=session.scalars(count.where(ImportPiece.import_id == self.id)).one(),
                rows=session.scalars(count.where(ImportRow.import_id == self.id)).one(),
            )


def appoint(database: Database, vault: Vault, role: str) -> tuple[Caller, UUID]:
    """Give a new member the role in Malmö. Returns that officer as a caller, and the role's id.

    The caller has every scope, except that only a chair may appoint.
    """
    member_id = seed_member(database, vault)
    request = RoleRequest(member_id=member_id, unit="1280", role=role, started_on=JOINED)
    with database.transaction() as session:
        start_role(session, load_tree(session), request)
    scopes = frozenset(SCOPES) - (set() if role == "chair" else {"membership:appoint"})
    person = Person(member_id, uuid4(), (role,), "1280", clock.now() - timedelta(hours=1))
    return Caller(str(member_id), scopes, "1280", expires=0, person=person), request.id
