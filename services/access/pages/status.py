"""The last report of `samtal watch`, for the status page and for uptime monitors."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Annotated, Any, Literal, get_args

from marshmallow.validate import Length
from sqlalchemy import JSON, String
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime, upsert_all
from infra.formats import json
from infra.localisation import clock
from infra.programme.tree import ROOT
from infra.validation.fields import Text
from infra.validation.schema import dump, schema_of

Part = Literal["database", "broker", "services", "disk", "mail", "backup", "certificate"]
PARTS: tuple[Part, ...] = get_args(Part)

State = Literal["well", "failing", "unused", "unknown"]
"""The state of a part of the installation. It is `unknown` if another failure prevents a check."""

MAX_AGE = timedelta(minutes=2)
MAX_PROBLEMS = 10
MAX_PROBLEM_LENGTH = 1000


class StatusReport(Base):
    """The latest status report from `samtal watch`, in a single row keyed by the root unit."""

    __tablename__ = "status_report"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    checked_at: Mapped[datetime] = mapped_column(UtcDateTime)
    report: Mapped[dict[str, Any]] = mapped_column(JSON)


@dataclass(frozen=True, kw_only=True)
class PartProblem:
    """A failed check. `text` is for the operator, in English, and has the remedy."""

    check: str
    text: Annotated[str, Text(max_length=MAX_PROBLEM_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class PartStatus:
    """The state of one part of the installation, such as its database.

    `time` is when the last backup was taken, or when the TLS certificate expires.
    """

    name: Part
    state: State
    time: datetime | None
    problems: Annotated[list[PartProblem], Length(max=MAX_PROBLEMS)]


@dataclass(frozen=True, kw_only=True)
class StatusRequest:
    parts: Annotated[list[PartStatus], Length(max=len(PARTS))]


@dataclass(frozen=True, kw_only=True)
class InstallationStatus(StatusRequest):
    """The installation's status. `watcher` is `silent` if `samtal watch` has stopped reporting."""

    watcher: Literal["running", "silent", "demo"]
    checked_at: datetime | None

    @property
    def is_healthy(self) -> bool:
        return self.watcher != "silent" and all(part.state != "failing" for part in self.parts)


@dataclass(frozen=True, kw_only=True)
class Health:
    status: Literal["well"] = "well"


def save_report(session: Session, request: StatusRequest) -> None:
    report = json.plain(dump(StatusRequest, request))
    row = StatusReport(unit=ROOT, checked_at=clock.now(), report=report)
    upsert_all(session, StatusReport, [row], overwrite=["checked_at", "report"])


def read_status(session: Session) -> InstallationStatus:
    row = session.get(StatusReport, ROOT)
    if row is None or row.checked_at < clock.now() - MAX_AGE:
        parts = list_parts(well=("database",), others="unknown")
        checked_at = row.checked_at if row else None
        return InstallationStatus(watcher="silent", checked_at=checked_at, parts=parts)
    parts = schema_of(StatusRequest).load(row.report).parts
    return InstallationStatus(watcher="running", checked_at=row.checked_at, parts=parts)


def list_parts(well: tuple[Part, ...], others: State) -> list[PartStatus]:
    return [
        PartStatus(name=name, state="well" if name in well else others, time=None, problems=[])
        for name in PARTS
    ]
