"""Fetches the values for a message's template from the other services, at sending time."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from functools import cache, partial
from urllib.parse import quote
from uuid import UUID

from infra.contracts.languages import DEFAULT_LANGUAGE
from infra.contracts.occasions import OccasionDetails, WelcomeOccasion, public_path_of
from infra.contracts.recipients import Question, Recipient
from infra.core.errors import NotFound, Unavailable
from infra.database import Database
from infra.formats import ical
from infra.formats.ical import Occasion
from infra.localisation import clock
from infra.localisation.texts import ADDRESSES
from infra.programme.tree import Tree
from services.mail.lookups import Lookups
from services.mail.messages.kinds import CANCELLATIONS, KINDS, WITH_ANSWER_LINKS
from services.mail.messages.models import Message
from services.mail.texts.monday_mail import format_things
from services.mail.texts.phrases import PHRASES, Phrases
from services.mail.this_week.queries import is_mailed, list_for_reader, read_week
from services.mail.this_week.skipped_steps import list_skipped


@dataclass(frozen=True)
class Content:
    """The template's values and the calendar entries for one recipient.

    `offered_id` is the course session that the message offers.
    """

    values: Mapping[str, str] = field(default_factory=dict)
    calendars: Sequence[Occasion] = ()
    offered_id: UUID | None = None


Contents = dict[UUID, Content]

WEEK_MAX_WAIT = timedelta(days=2)
FOR_SEATED = ("confirmation", "seat", "reminder", "moved", "cancelled")
FOR_WAITING = ("waiting_list", "confirmation", "moved", "cancelled")


@dataclass(frozen=True)
class ContentReader:
    """Fetches the contents of messages. `site` is the site's URL, and `party` the party's name."""

    database: Database
    lookups: Lookups
    tree: Tree
    site: str
    party: str
    phrases: Phrases = PHRASES[DEFAULT_LANGUAGE]

    def find_concerned(self, message: Message, person_ids: Sequence[UUID]) -> list[UUID]:
        """Return the people who may still need a message. Raises Unavailable if a service is down.

        Call this before fetching e-mail addresses, because each fetch is written to members' access
        logs.
        """
        if message.kind == "week" and message.unit:
            contents = self._monday_contents(message, message.unit)
            return [person_id for person_id in person_ids if person_id in contents]
        return [] if self._is_obsolete(message) else list(person_ids)

    def _is_obsolete(self, message: Message) -> bool:
        if KINDS[message.kind].is_security or message.source is None or message.about_id is None:
            return False
        try:
            if message.kind in WITH_ANSWER_LINKS:
                question = self.lookups.question(message.source, message.about_id)
                return not _is_current(message.kind, question)
            return not self._current_occasions(message, message.source)
        except NotFound:
            return True

    def read(self, message: Message, recipients: Sequence[Recipient]) -> Contents:
        """Return the content for each recipient who still needs the message, in their language."""
        contents: Contents = {}
        for language, phrases in PHRASES.items():
            if readers := [recipient for recipient in recipients if recipient.language == language]:
                contents |= replace(self, phrases=phrases).read_in_language(message, readers)
        return contents

    def read_in_language(self, message: Message, recipients: Sequence[Recipient]) -> Contents:
        """Return each recipient's content, all in this reader's language."""
        ids = [recipient.person_id for recipient in recipients]
        if message.kind == "welcome":
            find = cache(self.lookups.welcome_occasion)
            return {
                recipient.person_id: self._welcome_content(recipient, find)
                for recipient in recipients
            }
        if message.kind == "week" and message.unit:
            contents = self._monday_contents(message, message.unit)
            return {person_id: contents[person_id] for person_id in ids if person_id in contents}
        if message.kind == "fee_reminder":
            debtors = self.lookups.remaining(message.audience, ids)
            return dict.fromkeys(debtors, Content({"unit": self._unit_name(message.unit or "")}))
        if message.kind == "subscription":
            # A prospect who has joined in the meantime has no token, and nothing to confirm.
            prospects = [recipient for recipient in recipients if recipient.subscription_token]
            return {
                prospect.person_id: self._subscription_content(prospect) for prospect in prospects
            }
        if KINDS[message.kind].is_security:
            return {
                recipient.person_id: self._security_content(message, recipient)
                for recipient in recipients
            }
        if message.source is None or message.about_id is None:
            return dict.fromkeys(ids, self._plain_content(message))
        try:
            if message.kind in WITH_ANSWER_LINKS:
                return self._question_contents(message, message.source, message.about_id, ids)
            return self._occasion_contents(message, message.source, recipients)
        except NotFound:
            return {}

    def sender_values(self, message: Message) -> dict[str, str]:
        """Return the template values of an officer's message: its unit, subject and text."""
        unit = self._unit_name(message.unit or "")
        return {"unit": unit, "subject": message.subject or "", "text": message.text or ""}

    def _plain_content(self, message: Message) -> Content:
        """Return the content of a message that refers to no record in another service."""
        if message.kind == "new_mentee":
            return Content({"unit": self.party, "overview_link": f"{self.site}/me/details"})
        values = self.sender_values(message)
        if message.kind == "host_declined":
            values["when"] = self.phrases.format_day(date.fromisoformat(values["subject"]))
        return Content(values)

    def _security_content(self, message: Message, recipient: Recipient) -> Content:
        unit = message.unit or recipient.unit
        subject = message.subject or ""
        values = {"site": self.site, "unit": self._unit_name(unit), "unit_code": quote(unit)}
        values["meet_link"] = self.site + ADDRESSES["meet"]
        values["role"] = self.phrases.roles.get(subject, subject.replace("_", " "))
        values["connection"] = subject
        if message.kind == "large_read":
            values["day"] = self.phrases.format_day(date.fromisoformat(subject))
        return Content(values | {"when": self.phrases.format_instant(message.created_at)})

    def _subscription_content(self, recipient: Recipient) -> Content:
        page = f"{self.site}{ADDRESSES['meet']}/{recipient.unit}"
        link = f"{page}#m={recipient.subscription_token}"
        return Content({"unit": self._unit_name(recipient.unit), "link": link})

    def _welcome_content(self, member: Recipient, find: Callable[..., WelcomeOccasion]) -> Content:
        nearby = find("campaign", member.unit)
        activity = None if member.person_id in nearby.participant_ids else nearby.occasion
        introduction = find("training", member.unit).occasion
        values = self._invitation_values(activity) if activity else {}
        values["unit"] = self._unit_name(member.unit)
        if introduction is None or introduction.link is None:
            return Content(values)
        values["introduction_link"] = self._with_site(introduction).link or ""
        return Content(values, offered_id=introduction.id)

    def _monday_contents(self, message: Message, unit: str) -> Contents:
        """Return the Monday mail's content for each officer who has something to do."""
        if message.due_at + WEEK_MAX_WAIT < clock.now():
            return {}
        week = read_week(self.database, self.lookups, self.tree, unit)
        if week.missing:
            raise Unavailable(f"{week.missing[0]} does not answer. Try again in a few seconds.")
        if week.not_started:
            return {}
        with self.database.read_only() as session:
            skipped = list_skipped(session, unit)
        kind = self.tree.check_known(unit).kind
        link = f"{self.site}/?unit={quote(unit)}"
        officers = [officer for officer in self.lookups.officers(unit) if officer.unit == unit]
        contents: Contents = {}
        for member_id in {officer.member_id for officer in officers}:
            roles = {officer.role for officer in officers if officer.member_id == member_id}
            if own := list_for_reader(week, skipped, partial(is_mailed, kind, roles)).things:
                things = format_things(own, self.phrases, self.site, unit)
                values = {"unit": self._unit_name(unit), "things": things, "overview_link": link}
                contents[member_id] = Content(values)
        return contents

    def _question_contents(
        self, message: Message, source: str, about_id: UUID, ids: list[UUID]
    ) -> Contents:
        question = self.lookups.question(source, about_id)
        if not _is_current(message.kind, question):
            return {}
        values = self.sender_values(message)
        values |= {
            "title": question.title,
            "closes": self.phrases.format_instant(question.closes_at),
            "board_answer": question.board_answer or "",
        }
        return {
            member_id: Content(values | {"answer_link": self.site + path})
            for member_id, path in self.lookups.answer_paths(source, about_id, ids).items()
        }

    def _current_occasions(self, message: Message, source: str) -> list[OccasionDetails]:
        """Return the message's activities or course sessions, except outdated ones, by date."""
        occasions = [
            self.lookups.occasion(source, occasion_id) for occasion_id in message.occasion_ids
        ]
        occasions = [skip_cancelled_date(message.kind, occasion) for occasion in occasions]
        current = [occasion for occasion in occasions if not is_outdated(message.kind, occasion)]
        current = [occasion for occasion in current if occasion.open or not message.is_to_prospects]
        return sorted(current, key=lambda occasion: occasion.starts_at or clock.now())

    def _occasion_contents(
        self, message: Message, source: str, recipients: Sequence[Recipient]
    ) -> Contents:
        occasions = self._current_occasions(message, source)
        kind = message.kind
        if not occasions:
            return {}
        occasion = occasions[0]
        ids = [recipient.person_id for recipient in recipients]
        if kind == "activity":
            invitation = self._activity_invitation(message, occasion)
            return {
                recipient.person_id: _with_token(invitation, recipient) for recipient in recipients
            }
        if kind in ("leader_request", "host_accepted"):
            values = self._with_dates(self._invitation_values(occasion), occasion, occasions)
            if kind == "host_accepted":
                values |= self._occasion_values(source, occasion)
            return dict.fromkeys(ids, Content(values | {"overview_link": f"{self.site}/me"}))
        if kind == "course":
            values = self._occasion_values(source, occasion)
            # A course that is always open needs no seat, so its invitation keeps the link.
            if occasion.starts_on or occasion.link is None:
                values = self._invitation_values(occasion, source)
            return dict.fromkeys(
                ids, Content(values | self.sender_values(message), offered_id=occasion.id)
            )
        return self._participant_contents(kind, source, occasions, ids)

    def _participant_contents(
        self, kind: str, source: str, occasions: list[OccasionDetails], ids: list[UUID]
    ) -> Contents:
        lists = [
            (occasion, self.lookups.participants(source, occasion.id)) for occasion in occasions
        ]
        contents: Contents = {}
        for person_id in ids:
            seats = [occasion for occasion, people in lists if person_id in people.seated]
            waits = [occasion for occasion, people in lists if person_id in people.waiting]
            if kind == "released":
                seats = [occasion for occasion in occasions if occasion not in seats]
            elif kind not in FOR_SEATED:
                seats = []
            if kind not in FOR_WAITING or (kind == "confirmation" and not seats):
                waits = []
            if seats or waits:
                dates = [
                    occasion for occasion in occasions if occasion in seats or occasion in waits
                ]
                contents[person_id] = self._participant_content(kind, source, dates, seats)
        return contents

    def _activity_invitation(self, message: Message, occasion: OccasionDetails) -> Content:
        later = [replace(occasion, **vars(later_date)) for later_date in occasion.later_dates]
        leader = self.lookups.byline(occasion.leader_id) if occasion.leader_id else None
        values = self._invitation_values(occasion, leader=leader)
        if message.is_to_prospects:
            # The link for signing up replaces the one to the public page.
            values = self._invitation_values(replace(occasion, open=False), leader=leader)
            path = public_path_of(self.tree, occasion.unit, occasion.id)
            values["signup_link"] = self.site + path
        values = self._with_dates(values, occasion, [occasion, *later])
        values["is_formal"] = "yes" if occasion.is_formal else ""
        return Content(values | self.sender_values(message))

    def _participant_content(
        self, kind: str, source: str, dates: list[OccasionDetails], seats: list[OccasionDetails]
    ) -> Content:
        """Build a message to somebody who signed up for the activities or courses in `dates`.

        The person has a seat at those in `seats`, and is on the waiting list for the rest. In a
        "released" message, `seats` are instead the dates at which the person no longer has one.
        """
        if not seats:
            # The link to an online meeting is only for participants with a seat.
            values = self._occasion_values(source, replace(dates[0], link=None))
            values["details"] += f"\n\n{self.phrases.is_waiting}"
            return Content(self._with_dates(values, dates[0], dates))
        waits = [occasion for occasion in dates if occasion not in seats]
        if kind in CANCELLATIONS:
            # The person may have lost the right to the link and the agenda.
            seats = [
                replace(occasion, is_cancelled=True, link=None, description=None)
                for occasion in seats
            ]
        entries = [
            calendar_entry(
                occasion, self._occasion_values(source, occasion)["details"], self.phrases
            )
            for occasion in seats
            if kind != "reminder"
        ]
        values = self._with_dates(self._occasion_values(source, seats[0]), seats[0], dates, waits)
        return Content(values, [entry for entry in entries if entry])

    def _with_dates(
        self,
        values: dict[str, str],
        described: OccasionDetails,
        dates: Sequence[OccasionDetails],
        waits: Sequence[OccasionDetails] = (),
    ) -> dict[str, str]:
        """Add a list of `dates` to the template values if the message covers several dates."""
        if len(dates) == 1:
            return values
        when = f"{len(dates)} {self.phrases.dates}"
        listed = self.phrases.format_dates(dates, described, waits)
        facts, _, rest = values["details"].replace(values["when"], when, 1).partition("\n\n")
        details = f"{facts}\n\n{listed}\n\n{rest}".strip()
        return values | {"when": when, "dates": listed, "details": details}

    def _invitation_values(
        self, occasion: OccasionDetails, source: str = "campaign", leader: str | None = None
    ) -> dict[str, str]:
        """Describe an activity or course for an invitation. Omit the online meeting link."""
        values = self._occasion_values(source, replace(occasion, link=None), leader)
        return values | {"signup_link": f"{self.site}/me/calendar"}

    def _occasion_values(
        self, source: str, occasion: OccasionDetails, leader: str | None = None
    ) -> dict[str, str]:
        has_page = source == "campaign" and occasion.open
        page = (
            self.site + public_path_of(self.tree, occasion.unit, occasion.id) if has_page else None
        )
        return {
            "unit": self._unit_name(occasion.unit),
            "title": occasion.title,
            "when": self.phrases.format_when(occasion),
            "details": self.phrases.format_details(self._with_site(occasion), page, leader),
        }

    def _with_site(self, occasion: OccasionDetails) -> OccasionDetails:
        """Make an activity's or course's link absolute, if it is a path to a page in Samtal."""
        link = occasion.link or ""
        return replace(occasion, link=self.site + link) if link.startswith("/") else occasion

    def _unit_name(self, unit: str) -> str:
        return self.phrases.format_unit(self.party, self.tree.get(unit))


def _is_current(kind: str, question: Question) -> bool:
    """Whether the board's answer exists or, for an invitation, members can still answer."""
    return question.board_answer is not None if kind == "board_answer" else not question.is_over


def skip_cancelled_date(kind: str, occasion: OccasionDetails) -> OccasionDetails:
    """For an invitation to a series whose first date is cancelled, return the next date instead."""
    coming = [later_date for later_date in occasion.later_dates if later_date.ends_at > clock.now()]
    if kind != "activity" or not occasion.is_cancelled or not coming:
        return occasion
    first = replace(occasion, **vars(coming[0]), starts_on=clock.day_of(coming[0].starts_at))
    return replace(first, is_cancelled=False, is_over=False, later_dates=coming[1:])


def is_outdated(kind: str, occasion: OccasionDetails) -> bool:
    """Whether a message would now mislead, such as a reminder of a cancelled activity."""
    if occasion.is_over or kind == "released":
        return occasion.is_over
    if occasion.is_cancelled != (kind == "cancelled"):
        return True
    if kind != "reminder" or occasion.starts_on is None:
        return False
    if occasion.starts_on > clock.today() + timedelta(days=1):
        return True
    if occasion.starts_at is None:
        return occasion.starts_on <= clock.today()
    return occasion.starts_at <= clock.now()


def calendar_entry(
    occasion: OccasionDetails, details: str | None, phrases: Phrases
) -> ical.Occasion | None:
    """Return an activity's or course's calendar entry, or None for a self-paced course."""
    if occasion.starts_on is None:
        return None
    starts = occasion.starts_on
    ends = occasion.starts_on + timedelta(days=1)
    if occasion.starts_at and occasion.ends_at:
        starts, ends = ical.period(occasion.starts_at, occasion.ends_at)
    return ical.Occasion(
        uid=occasion.uid,
        title=occasion.title,
        starts=starts,
        ends=ends,
        sequence=occasion.version,
        cancelled=occasion.is_cancelled,
        about=details,
        place=(occasion.link or phrases.online) if occasion.mode == "remote" else occasion.place,
    )


def _with_token(invitation: Content, recipient: Recipient) -> Content:
    if recipient.invitation_token is None:
        return invitation
    link = f"{invitation.values['signup_link']}#i={recipient.invitation_token}"
    return replace(invitation, values={**invitation.values, "signup_link": link})
