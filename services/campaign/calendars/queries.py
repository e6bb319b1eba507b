from collections.abc import Iterator
from datetime import UTC, date, datetime, time, timedelta

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.formats.ical import Occasion, period
from infra.organisation.tree import Tree
from services.campaign.activities.models import Activity
from services.campaign.wheel.adaptations import adaptations_for_unit, apply_adaptations
from services.campaign.wheel.models import Wheel, WheelAdaptation, WheelEntry

HISTORY_DAYS = 365
MAX_ENTRIES = 500
"""The maximum number of activities in a calendar. The oldest are left out.

The same limit applies separately to yearly plan entries.
"""

MODE_TEXTS = {
    "remote": "Mötet är digitalt. Länken får du när du anmäler dig.",
    "hybrid": "Du kan delta på plats eller digitalt. Länken får du när du anmäler dig.",
}


def calendar_entries(
    session: Session, tree: Tree, unit: str, site: str | None = None
) -> tuple[Occasion, ...]:
    """Return the unit's yearly plan entries, followed by its public activities.

    Entries and activities of the unit's ancestors are included. `site` is the address of the pages.
    """
    since = clock.today() - timedelta(days=HISTORY_DAYS)
    entries = [each for each in _wheel_entries(session, tree, unit, since) if each.ends > since]
    return (*entries, *_activities(session, tree, unit, since, site))


def _wheel_entries(session: Session, tree: Tree, unit: str, since: date) -> Iterator[Occasion]:
    query = (
        select(WheelEntry)
        .join(Wheel, Wheel.id == WheelEntry.wheel_id)
        .where(Wheel.unit.in_(tree.path(unit)), Wheel.published_at.is_not(None))
        .where(Wheel.ends_on >= since)
        .order_by(WheelEntry.from_on.desc(), WheelEntry.id.desc())
    )
    entries = [entry for entry in session.scalars(query) if entry.applies_to(tree, unit)]
    if len(entries) > MAX_ENTRIES:
        yield _omission_notice(
            f"omitted-{unit}@wheel.samtal", "årshjulet", entries[MAX_ENTRIES].from_on
        )
    entries = entries[:MAX_ENTRIES]
    adaptations = adaptations_for_unit(session, tree, entries, unit)
    for entry in reversed(entries):
        yield _wheel_entry(entry, adaptations[entry.id], unit)


def _omission_notice(uid: str, what: str, day: date) -> Occasion:
    """Build a calendar entry telling the reader that older entries were left out."""
    title = f"Kalendern är full: {what} före denna dag visas inte"
    return Occasion(f"{day}-{uid}", title, day, day + timedelta(days=1), 0, False, None)


def _wheel_entry(entry: WheelEntry, adaptations: list[WheelAdaptation], unit: str) -> Occasion:
    adapted = apply_adaptations(entry, adaptations)
    is_withdrawn = entry.withdrawn_at is not None
    return Occasion(
        uid=f"{entry.id}-{unit}@wheel.samtal",
        title=adapted.title,
        starts=adapted.from_on,
        # In iCalendar, the end date of an all-day event is exclusive.
        ends=adapted.to_on + timedelta(days=1),
        # Calendar apps only pick up a change if the sequence number has increased.
        sequence=sum(each.version for each in adaptations) + is_withdrawn,
        cancelled=adapted.dropped or is_withdrawn,
        about=entry.phase,
    )


def _activities(
    session: Session, tree: Tree, unit: str, since: date, site: str | None
) -> Iterator[Occasion]:
    first = datetime.combine(since, time(), clock.STOCKHOLM).astimezone(UTC)
    query = (
        select(Activity)
        .where(Activity.unit.in_(tree.path(unit)), Activity.open, Activity.starts_at >= first)
        .order_by(Activity.starts_at.desc(), Activity.id.desc())
        .limit(MAX_ENTRIES + 1)
    )
    activities = session.scalars(query).all()
    if len(activities) > MAX_ENTRIES:
        yield _omission_notice(f"omitted-{unit}@activity.samtal", "mötena", activities[-1].held_on)
    for activity in reversed(activities[:MAX_ENTRIES]):
        starts, ends = period(activity.starts_at, activity.ends_at)
        yield Occasion(
            uid=activity.calendar_uid,
            title=activity.title,
            starts=starts,
            ends=ends,
            sequence=activity.version,
            cancelled=activity.status == "cancelled",
            about=_how_to_take_part(tree, activity, site),
            place=activity.place,
        )


def _how_to_take_part(tree: Tree, activity: Activity, site: str | None) -> str:
    """Describe an activity without its own link, because calendars are shared widely."""
    node = tree.get(activity.unit)
    paragraphs = [
        node.name if node else None,
        MODE_TEXTS.get(activity.mode),
        activity.description,
        site and f"Anmäl dig: {site}/mot-oss/{activity.unit}",
    ]
    return "\n\n".join(filter(None, paragraphs))
