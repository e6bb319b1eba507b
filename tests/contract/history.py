"""A party's history, with every type of event that a service subscribes to.

An event states only the fields that matter here. Its other required fields get sample values.
"""

from datetime import date, datetime, timedelta
from typing import Any
from uuid import UUID

import orjson

from infra.events.feed_table import Entry
from infra.localisation import clock
from samtal.feeds.catalogue import all_event_classes
from scripts.published import schema
from scripts.published.samples import EPOCH, values

EVENT_CLASSES = {event_class.type(): event_class for event_class in all_event_classes()}

MEMBERS = [UUID(int=0xA00 + number) for number in range(15)]
(
    MOVER, RETURNER, REINSTATED, ERASED, ERASED_TWIN, FIRST, SECOND, THIRD,
    UNMERGED, NAMESAKE, NAMESAKES_TWIN, WRONG_WAY, RIGHT_WAY, SPARED, RECRUIT,
) = MEMBERS  # fmt: skip
JOINING, LINKED, WITHDRAWN, FORGOTTEN, PROVEN = (UUID(int=0xB00 + number) for number in range(5))
ACTIVITY = UUID(int=0xC00)
COURSE_SESSION = UUID(int=0xC01)


def day(month: int) -> date:
    return date(2026, month, 1)


class History:
    """The events of all services, each with its source, in the order of their publication."""

    def __init__(self, start: datetime) -> None:
        self.time = start
        self.entries: list[tuple[str, Entry]] = []
        self._last_id = 0xF000

    def new_id(self) -> UUID:
        self._last_id += 1
        return UUID(int=self._last_id)

    def add(self, name: str, /, **given: Any) -> None:
        """Add an event, which is membership's unless `name` begins with another source."""
        source, _, name = name.rpartition(".")
        source = source or "membership"
        event_type = f"{source}.{name}.v1"
        document = schema.of(EVENT_CLASSES[event_type])
        fields = document["properties"]
        data = {key: self._sample(key, fields[key]) for key in document["required"]}
        data |= {key: value for key, value in given.items() if key in fields and value is not None}
        position = 1 + sum(source == entry_source for entry_source, _ in self.entries)
        event_id = self.new_id()
        self.time += timedelta(milliseconds=10)
        envelope = {"id": event_id, "source": f"/{source}", "type": event_type, "data": data}
        place = {"time": clock.rfc3339(self.time), "position": position, "epoch": EPOCH}
        body = orjson.dumps(envelope | place)
        self.entries.append((source, Entry(position, event_id, name, body, EPOCH)))

    def _sample(self, name: str, field: schema.Schema) -> Any:
        known = {"unit": "1280", "member_id": MOVER, "year": 2026, "transfers": []}
        if name in known:
            return known[name]
        formatted = {"uuid": self.new_id(), "date-time": self.time}
        return formatted.get(field.get("format", ""), values(field)[0])

    def merge(self, member_id: UUID, into_id: UUID) -> None:
        self.add("member_merged", member_id=member_id, into_id=into_id, joined_on=day(1))

    def void_merge(self, member_id: UUID, into_id: UUID) -> None:
        self.add("merge_voided", member_id=member_id, into_id=into_id, revision=1)
        self.add("member_joined", member_id=member_id, joined_on=day(1), revision=1)

    def appoint(self, member_id: UUID, role: str = "chair") -> dict[str, Any]:
        """Start a role, and return the fields that its later events repeat."""
        held = {"role_id": self.new_id(), "member_id": member_id, "role": role, "elected": True}
        self.add("role_started", **held)
        return held

    def hand_over(self, role: dict[str, Any], member_id: UUID) -> None:
        """Give a role to another member, as a merge does with an officer's role."""
        role["revision"] = role.get("revision", 0) + 1
        self.add("role_voided", **role)
        role["member_id"] = member_id
        self.add("role_started", **role)


def party_history(start: datetime, address_ids: dict[UUID, UUID]) -> History:
    """Return the history. `address_ids` has the ids of people's e-mail addresses in membership."""
    history = History(start)
    parts = (_units, _memberships, _roles, _work, _seats, _notices, _prospects, _merges, _erasures)
    for part in parts:
        part(history)
    for name, person_id in (
        ("mail.address_bounced", MOVER),
        ("access.address_confirmed", RETURNER),
        ("mail.consent_withdrawn", WITHDRAWN),
    ):
        ids = dict.fromkeys(("person_id", "member_id", "prospect_id"), person_id)
        history.add(name, **ids, address_id=address_ids.get(person_id))
    return history


def _units(history: History) -> None:
    def publish(code: str, kind: str, parent: str | None, version: int = 1, **more: Any) -> None:
        unit = {"code": code, "kind": kind, "parent": parent, "open": True, "version": version}
        name = "unit_registered" if version == 1 else "unit_changed"
        history.add(name, **unit | more, valid_from=day(version))

    publish("SE", "party", None)
    for code in ("skane", "stockholms-lan"):
        publish(code, "district", "SE")
    for code in ("1280", "1281", "1282"):
        publish(code, "branch", "skane")
    publish("1280", "branch", "stockholms-lan", 2)
    publish("1280", "branch", "skane", 3)
    publish("1281", "branch", "skane", 2, open=False)
    history.add("unit_merged", code="1281", into="1280", merged_on=day(2))


def _memberships(history: History) -> None:
    add = history.add
    for member_id in MEMBERS:
        if member_id != RECRUIT:
            add("member_joined", member_id=member_id, joined_on=day(1))
    for member_id in (MOVER, ERASED):
        mistake = {"member_id": member_id, "confirmed_at": history.time}
        add("member_confirmed", **mistake)
        add("confirmation_voided", **mistake)
        add("member_confirmed", member_id=member_id)
        add("address_changed", member_id=member_id, had_address=True, is_imposed=True)
        for old, new in (("1280", "1282"), ("1282", "1280")):
            add("member_transferred", member_id=member_id, from_unit=old, to_unit=new, on=day(2))
    for member_id in (RETURNER, REINSTATED):
        add("member_left", member_id=member_id, left_on=day(3))
    add("member_joined", member_id=RETURNER, joined_on=clock.today(), previous_left_on=day(3))
    departure = {"left_unit": "1280", "left_on": day(3), "reason": "own_request"}
    add("membership_voided", member_id=REINSTATED, joined_on=day(1), **departure)
    add("member_joined", member_id=REINSTATED, joined_on=day(1), revision=1)
    for member_id in (FIRST, UNMERGED, WRONG_WAY, ERASED_TWIN):
        add("opt_out_recorded", member_id=member_id, channel="calls")
        add("mail.course_offered", member_id=member_id, session_id=COURSE_SESSION)


def _roles(history: History) -> None:
    history.add("role_started", member_id=THIRD, role="chair", started_on=clock.today())
    for member_id in (FIRST, UNMERGED, WRONG_WAY):
        history.appoint(member_id, "elected_office")
    renewed = history.appoint(MOVER)
    history.add("role_term_changed", **renewed, term_changes=[day(6)])
    history.add("role_term_changed", **renewed, term_changes=[day(6), day(7)])
    history.add("role_voided", **history.appoint(REINSTATED), revision=1)
    for member_id in (REINSTATED, ERASED):
        history.add("role_ended", **history.appoint(member_id), ended_on=day(6))
        history.add("access.tokens_revoked", member_id=member_id, includes_own=True)


def _work(history: History) -> None:
    add = history.add
    for done, undone in (
        ("campaign.conversation_logged", "campaign.conversation_voided"),
        ("campaign.counter_report_logged", "campaign.counter_report_voided"),
        ("campaign.activity_attended", "campaign.attendance_voided"),
        ("training.course_completed", "training.course_completion_voided"),
        ("mail.course_offered", "mail.course_offer_bounced"),
        ("member_welcomed", "welcome_voided"),
        ("mentorship_started", "mentorship_voided"),
        ("prospect_asked", "prospect_ask_voided"),
    ):
        mistake = history.new_id()
        for name, month in ((done, 2), (done, 3), (undone, 2)):
            days = dict.fromkeys(("held_on", "completed_on", "offered_on", "asked_on"), day(month))
            offer_id = mistake if month == 2 else None
            add(name, **days, offer_id=offer_id, session_id=COURSE_SESSION, prospect_id=JOINING)
    for version, name in enumerate(("held", "reopened", "cancelled", "held"), 1):
        add(f"campaign.activity_{name}", activity_id=ACTIVITY, version=version, members=version)
    for kind in ("member_education", "leader_education"):
        owed = {"obligation_id": history.new_id(), "kind": kind, "due_on": day(7)}
        changes = ("opened", "moved", "overdue", "cancelled", "reopened", "met")
        for version, name in enumerate(changes, 1):
            offer = {"offered_on": day(8), "on_time": False} if name == "met" else {}
            add(f"training.obligation_{name}", **owed, **offer, version=version)
    for month, name in enumerate(("fulfilled", "reopened", "fulfilled"), 2):
        add(f"commitment_{name}", fulfilled_on=day(month), reopened_on=day(month))
    for version in (1, 2):
        add("campaign.year_counted", version=version, volunteers=version)
        add("mail.call_choice_changed", person_id=MOVER, do_not_call=version == 2, version=version)
    for hours, wanted in enumerate((False, True, False)):
        changed_at = history.time + timedelta(hours=hours)
        add("mail.mailing_choice_changed", person_id=MOVER, wanted=wanted, changed_at=changed_at)


def _seats(history: History) -> None:
    add = history.add
    for member_id in (FIRST, ERASED):
        for name in ("signup_recorded", "seat_assigned", "leader_asked"):
            add(f"campaign.{name}", member_id=member_id, activity_id=ACTIVITY)
        add("campaign.mail_requested", kind="host_accepted", to_ids=[member_id], about_id=ACTIVITY)
        for name in ("enrolment_recorded", "seat_assigned"):
            add(f"training.{name}", member_id=member_id, session_id=COURSE_SESSION)


def _notices(history: History) -> None:
    """Add the events that are only counted, logged or mailed, and that no other event changes."""
    names = """
        access.connection_changed access.connection_tokens_revoked access.invitation_issued
        access.passkey_registered campaign.activity_moved campaign.board_answer_published
        campaign.conference_attended campaign.proposal_received campaign.proposal_answered
        campaign.seat_released campaign.topic_added training.seat_released training.session_moved
        training.session_cancelled lapses_counted mentorship_ended panel_sample_drawn
        panel_answered segment_counted signatures_counted
    """
    for name in names.split():
        history.add(name, member_id=ERASED, chair_ids=[MOVER, ERASED])
    history.add("mail_requested", kind="list_exported", to_ids=[MOVER, ERASED])


def _prospects(history: History) -> None:
    for prospect_id in (JOINING, LINKED, WITHDRAWN, FORGOTTEN, PROVEN):
        signup = {"activity_id": ACTIVITY, "signup_id": history.new_id()}
        history.add("prospect_registered", prospect_id=prospect_id)
        history.add("prospect_signed_up", prospect_id=prospect_id, **signup)
        if prospect_id == LINKED:
            history.add("prospect_signup_withdrawn", **signup)
    history.add("member_joined", member_id=RECRUIT, prospect_id=JOINING, joined_on=clock.today())
    history.add("prospect_linked", prospect_id=LINKED, member_id=FIRST)
    history.add("prospect_linked", prospect_id=FORGOTTEN, member_id=ERASED)
    history.add("prospect_withdrawn", prospect_id=WITHDRAWN)
    history.add("prospect_withdrawn", prospect_id=PROVEN, into_id=LINKED)


def _merges(history: History) -> None:
    """Add a chain of merges, a merge of two different people, and one in the wrong direction."""
    history.merge(FIRST, SECOND)
    history.merge(SECOND, THIRD)

    role = history.appoint(UNMERGED)
    history.merge(UNMERGED, NAMESAKE)
    history.hand_over(role, NAMESAKE)
    history.void_merge(UNMERGED, NAMESAKE)
    history.hand_over(role, UNMERGED)
    history.merge(NAMESAKE, NAMESAKES_TWIN)

    history.merge(RIGHT_WAY, WRONG_WAY)
    history.void_merge(RIGHT_WAY, WRONG_WAY)
    history.merge(WRONG_WAY, RIGHT_WAY)


def _erasures(history: History) -> None:
    history.merge(SPARED, ERASED)
    history.void_merge(SPARED, ERASED)
    office = history.appoint(ERASED_TWIN, "elected_office")
    history.merge(ERASED_TWIN, ERASED)
    history.add("role_ended", **office | {"member_id": ERASED}, ended_on=day(8))
    history.add("member_left", member_id=ERASED, left_on=day(8))
    history.add("prospect_erased", prospect_id=FORGOTTEN)
    for member_id in (ERASED, ERASED_TWIN):
        history.add("member_erased", member_id=member_id)
