"""Repeats the saved removals in the restored data, and writes the report for the operator."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from datetime import datetime

import structlog
from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.config import Config
from infra.domain.organisation.roles import LEADERS
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from infra.programme.tree import ROOT
from infra.security.encryption import Cipher
from samtal.backup.finish_restore import restart_erasure_waits
from samtal.backup.removals import readings, saving
from samtal.backup.removals.all_kinds import KINDS
from samtal.backup.removals.erasures import repeat_key_rotations
from samtal.backup.removals.kind import History, Kind, Outcome, Restored
from samtal.backup.removals.saving import Removals
from samtal.installation.migrate import open_database
from services.membership.member_details.index_keys import Vaults
from services.membership.roles.holders import HELD_CONDITION
from services.membership.roles.models import HeldRole

READINGS = "readings in the access log"


def repeat_removals(settings: Config, taken_at: datetime) -> str:
    """Repeat what was removed after the backup from `taken_at`, and return a report."""
    removals = saving.load(settings)
    with open_database(settings, "membership") as database:
        with database.read_only() as session:
            created_at = session.scalars(select(FeedHead.created_at)).one()
            had_leader = _has_leader(session)
        if removals is None or datetime.fromisoformat(removals["created_at"]) != created_at:
            cause = "this installation's later data is not here to read"
            report = _describe_missing(KINDS, taken_at, cause)
            gaps = None
        else:
            with _only_warnings_logged():
                report = _repeat(settings, removals, taken_at)
            gaps = removals.get("log_gaps")
        with database.transaction() as session:
            readings.record_gaps(session, taken_at, gaps)
            if waiting_count := restart_erasure_waits(session):
                report.append(f"Erasures whose wait begins again today: {waiting_count}.")
            if had_leader and not _has_leader(session):
                report.append("Nobody leads the party in the restored data: run samtal setup.")
    # The mail service ignores events from before its restore. People were told of the removals when
    # they were made, so let that include the repeated ones.
    with open_database(settings, "mail") as database, database.transaction() as session:
        session.execute(update(FeedHead).values(restored_at=clock.now()))
    return "\n".join(report)


@contextmanager
def _only_warnings_logged() -> Iterator[None]:
    """The services' use cases log their events, and those lines would bury the report."""
    usual = structlog.get_config()["wrapper_class"]
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger("WARNING"))
    try:
        yield
    finally:
        structlog.configure(wrapper_class=usual)


def _has_leader(session: Session) -> bool:
    query = select(HeldRole.id).where(HELD_CONDITION, HeldRole.role.in_(LEADERS))
    return session.scalar(query.filter_by(unit=ROOT).limit(1)) is not None


def _repeat(settings: Config, removals: Removals, taken_at: datetime) -> list[str]:
    cipher = Cipher(settings.secrets.data_keys)
    outcomes: dict[str, Outcome] = defaultdict(Outcome)
    with open_database(settings, "membership") as database:
        with database.transaction() as session:
            converter = repeat_key_rotations(session, cipher, removals["index_keys"])
            reading_count = readings.copy(session, saving.load_readings(settings))
        vault = Vaults(cipher, settings.single_sign_on_field).open(database)
    history = History(
        taken_at=taken_at,
        known_until=datetime.fromisoformat(removals["backed_up_at"] or removals["created_at"]),
        restored_at=datetime.fromisoformat(removals["restored_at"] or removals["created_at"]),
        has_same_keys=converter is not None,
    )
    unreadable = []
    for kind in KINDS:
        saved = removals["kinds"].get(kind.key)
        if saved is None:
            unreadable.append(kind)
        elif history.has_had_backup or not kind.goes_by_absence:
            with (
                open_database(settings, kind.service) as database,
                database.transaction() as session,
            ):
                outcome = outcomes[kind.name]
                restored = Restored(session, settings, cipher, vault, converter, history, outcome)
                kind.repeat(restored, saved)
    outcomes[READINGS].repeated = reading_count
    report = _describe_outcomes(outcomes)
    if not history.is_complete:
        cause = "the replaced data was older than the backup, or was itself restored"
        report += _describe_missing(KINDS, taken_at, cause)
    elif unreadable:
        report += _describe_missing(unreadable, taken_at, "a part of the replaced data was damaged")
    return report


def _describe_outcomes(outcomes: Mapping[str, Outcome]) -> list[str]:
    repeated = Counter({name: outcome.repeated for name, outcome in outcomes.items()})
    imported = Counter({name: outcome.imported for name, outcome in outcomes.items()})
    refused = Counter({name: outcome.refused for name, outcome in outcomes.items()})
    report = _list_counts("Repeated from the replaced data:", repeated)
    report = report or ["The replaced data had nothing to repeat."]
    report += _list_counts("Not repeated, because an import did it:", imported)
    report += _list_counts("Refused by the restored data, so ask the chairs to repeat:", refused)
    return report + [note for outcome in outcomes.values() for note in outcome.notes]


def _list_counts(heading: str, counts: Counter[str]) -> list[str]:
    lines = [f"  {name}: {count}" for name, count in counts.items() if count]
    return [heading, *lines] if lines else []


def _describe_missing(kinds: Iterable[Kind], taken_at: datetime, cause: str) -> list[str]:
    heading = (
        f"These decisions from {clock.day_of(taken_at)} on may be missing, because {cause}. "
        "Ask the chairs to repeat them:"
    )
    return [heading, *dict.fromkeys(f"  {kind.name}" for kind in kinds)]
