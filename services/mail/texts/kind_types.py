"""What the declaration of a kind of mail consists of. The declarations are in `kinds.py`.

A kind's class says whom the mail goes to, and what it is about. Every class but that of the
sign-in code needs `is_outdated` and `read`. Both are called just before the mail is sent, because
mail can wait for days. Any of these calls can raise Unavailable, and the mail then waits.

A declaration supplies those two functions, whose arguments differ between the classes. The class's
methods fetch the arguments, so the sender can treat every `PersonKind` alike. For a reminder of an
activity, which is an `OccasionKind`, the sender takes two steps:

1. `find_concerned` calls `is_message_outdated`, which fetches the activity and passes it to the
   declared `is_outdated`. If that returns True, the reminder is dropped.
2. `read_contents` passes the activity to the declared `read`, which returns the template's
   variables for each recipient.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Collection
from dataclasses import dataclass
from enum import Enum, auto
from uuid import UUID

from infra.contracts.mail_requests import RecordMail
from infra.contracts.occasions import OccasionDetails
from infra.contracts.recipients import Question, Recipient
from infra.core.errors import NotFound
from infra.localisation import clock
from infra.validation.schema import not_none
from services.mail.lookups import Lookups
from services.mail.messages.models import Message
from services.mail.messages.priorities import OTHER_VISITOR
from services.mail.texts.contents import Content, ContentReader, Contents
from services.mail.texts.course_texts import translate_course
from services.mail.texts.occasions import Occasions, Recipients, skip_cancelled_date
from services.mail.texts.record_mail import Fetch

DECLARED: dict[str, "Kind"] = {}
"""The kinds by name. Each adds itself when it is created, as `kinds.py` is imported.

Other modules read this as `kinds.KINDS`, because importing it from there ensures that it is full.
"""


class Retention(Enum):
    """How long a message and its deliveries are stored."""

    AS_MAIL = auto()
    """The ordinary retention period for mail."""
    AS_FORMS = auto()
    """As briefly as a public form, such as an application."""
    AS_FORMS_ONCE_SENT = auto()
    """As briefly as a public form, but at least until no delivery is waiting."""


@dataclass(frozen=True, kw_only=True)
class SentByOfficers:
    """The rules for a kind that officers order, and can list, stop and resend."""

    responsibilities: tuple[str, ...]
    """The author must have one of these for as long as the message is being sent."""
    responsibilities_for_chosen: tuple[str, ...] = ()
    """Further responsibilities that suffice if the author picks the recipients one by one.

    For example, such an officer may invite Ada and Bo now, but may neither invite a whole list nor
    schedule the invitation for later.
    """
    has_letters: bool
    """Whether members without a working e-mail address can get it as a letter."""


@dataclass(frozen=True, kw_only=True)
class InvitationTarget:
    """The type of record to which an officer invites, such as an activity."""

    source: str
    """The service that owns such records."""
    list_path: str
    """The route that lists them."""
    admits_prospects: bool = False
    admits_unconfirmed: bool = False


@dataclass(frozen=True, kw_only=True)
class Kind:
    """What all kinds of mail declare. Creating a kind adds it to `DECLARED`."""

    name: str
    """The key of its templates in `data/`, and of its label in a person's export."""
    priority: int
    visitor_priority: int = OTHER_VISITOR
    """Replaces `priority` in automatic mail to a prospect or an unconfirmed member."""
    choice: str | None = None
    """The setting with which a recipient opts out, or None if nobody can."""
    requested_by: str | None = None
    """The only service that may ask for it with `mail_requested`, if any."""
    sent_by_officers: SentByOfficers | None = None
    invites_to: InvitationTarget | None = None
    """None unless the kind is an officer's invitation."""
    own_template_variables: tuple[str, ...] = ()
    """The variables for the party's own wording. If there are none, the party cannot reword it."""
    is_security: bool = False
    """Whether it has no unsubscribe link or reply address, and is sent despite earlier bounces."""
    must_arrive: bool = False
    """Whether it is a *notice*: missing it does harm, and a second or late copy does none.

    A notice is sent again if its outcome is unknown, and also after a long outage. If it is still
    lost, the operator is told. Other mail is sent at most once, and expires after a week.
    """
    flags_address: bool = True
    """Whether a bounce of this mail can flag the e-mail address as not working."""
    reaches_former_members: bool = False
    skips_waiting_list: bool = False
    """Whether a message to all participants goes only to those with a seat."""
    reaches_summoned: bool = False
    """Whether a message to all participants also goes to those who were summoned to the meeting."""
    asks_question: bool = False
    """Whether it waits until its question opens, and keeps secret who was asked."""
    is_once_per_household: bool = False
    """Whether members who share an e-mail address get one copy."""
    has_reminder_limit: bool = False
    """Whether a member gets at most one such mail in 30 days."""
    is_screened_together: bool = False
    """Whether its messages differ only in their recipient, so that one lookup can serve many."""
    has_payment_link: bool = False
    """Whether the payment link is added if the party's own template leaves it out."""
    has_membership_links: bool = False
    """Whether it ends with links to the member's page, and for objecting to the membership."""
    is_in_history: bool = False
    """Whether officers see it in the member's history."""
    is_news: bool = False
    """Whether members can read it on their own page, if it went to all of them."""
    retention: Retention = Retention.AS_MAIL

    def __post_init__(self) -> None:
        if DECLARED.setdefault(self.name, self) is not self:
            raise ValueError(f"Two kinds of mail are named {self.name}. Rename one.")


@dataclass(frozen=True, kw_only=True)
class PersonKind(Kind, ABC):
    """Mail to the e-mail address that the register has for a member or prospect."""

    @property
    def takes_replies(self) -> bool:
        """False if a reply would reveal a security notice or a secret link to the unit."""
        return not self.is_security

    @abstractmethod
    def is_message_outdated(self, lookups: Lookups, message: Message) -> bool:
        """Whether nobody needs the message any more. Fetches what `is_outdated` tests."""

    def find_concerned(
        self, reader: ContentReader, message: Message, person_ids: Collection[UUID]
    ) -> list[UUID]:
        """Return the people who may still need the message.

        Call this before fetching e-mail addresses, because each fetch is written to an access log.
        """
        return [] if self.is_message_outdated(reader.lookups, message) else [*person_ids]

    @abstractmethod
    def read_contents(
        self, reader: ContentReader, message: Message, recipients: Recipients
    ) -> Contents:
        """Return the content for each recipient who needs it. All have the reader's language."""


@dataclass(frozen=True, kw_only=True)
class PlainKind(PersonKind):
    """Mail that needs only its message and its recipient. `read` returns None for no mail."""

    is_outdated: Callable[[Message], bool]
    read: Callable[[ContentReader, Message, Recipient], Content | None]

    def is_message_outdated(self, lookups: Lookups, message: Message) -> bool:
        return self.is_outdated(message)

    def read_contents(
        self, reader: ContentReader, message: Message, recipients: Recipients
    ) -> Contents:
        return {
            recipient.person_id: content
            for recipient in recipients
            if (content := self.read(reader, message, recipient))
        }


@dataclass(frozen=True, kw_only=True)
class BatchKind(PersonKind):
    """Mail whose `read` calls other services, and therefore serves many recipients at once."""

    is_outdated: Callable[[Message], bool]
    read: Callable[[ContentReader, Message, Recipients], Contents]
    find_people_with_content: Callable[[ContentReader, Message], Collection[UUID]] | None = None
    """Returns the only people to whom the message has anything to say, if that is not everybody."""

    def is_message_outdated(self, lookups: Lookups, message: Message) -> bool:
        return self.is_outdated(message)

    def find_concerned(
        self, reader: ContentReader, message: Message, person_ids: Collection[UUID]
    ) -> list[UUID]:
        concerned = super().find_concerned(reader, message, person_ids)
        if concerned and self.find_people_with_content:
            ids_with_content = self.find_people_with_content(reader, message)
            return [person_id for person_id in concerned if person_id in ids_with_content]
        return concerned

    def read_contents(
        self, reader: ContentReader, message: Message, recipients: Recipients
    ) -> Contents:
        return self.read(reader, message, recipients)


@dataclass(frozen=True, kw_only=True)
class OccasionKind(PersonKind):
    """Mail about an activity or a course session. It is not sent if that has been deleted."""

    is_outdated: Callable[[OccasionDetails], bool]
    read: Callable[[ContentReader, Message, Occasions, Recipients], Contents]
    skips_cancelled_date: bool = False
    """Whether the next date of a series takes the place of a cancelled first date."""

    def is_message_outdated(self, lookups: Lookups, message: Message) -> bool:
        return not self._fetch_unless_outdated(lookups, message)

    def read_contents(
        self, reader: ContentReader, message: Message, recipients: Recipients
    ) -> Contents:
        occasions = self._fetch_unless_outdated(reader.lookups, message)
        if message.source == "training":
            occasions = [translate_course(course, reader.phrases.language) for course in occasions]
        return self.read(reader, message, occasions, recipients) if occasions else {}

    def _fetch_unless_outdated(self, lookups: Lookups, message: Message) -> list[OccasionDetails]:
        if message.source is None or message.about_id is None:
            raise ValueError(f"A {self.name} mail needs an occasion. Queue it with `about_id`.")
        try:
            occasions = [
                lookups.occasion(message.source, occasion_id)
                for occasion_id in message.occasion_ids
            ]
        except NotFound:
            return []
        if self.skips_cancelled_date:
            occasions = [skip_cancelled_date(occasion) for occasion in occasions]
        if message.is_to_prospects:
            occasions = [occasion for occasion in occasions if occasion.open]
        current = [occasion for occasion in occasions if not self.is_outdated(occasion)]
        # An occasion without a start time, such as a self-paced course, sorts as if it began now.
        return sorted(current, key=lambda occasion: occasion.starts_at or clock.now())


@dataclass(frozen=True, kw_only=True)
class QuestionKind(PersonKind):
    """Mail with a personal link to a consultation or survey. It is not sent if that is deleted."""

    is_outdated: Callable[[Question], bool]
    read: Callable[[ContentReader, Message, Question, Recipients], Contents]

    @property
    def takes_replies(self) -> bool:
        return False

    def is_message_outdated(self, lookups: Lookups, message: Message) -> bool:
        return self._fetch_unless_outdated(lookups, message) is None

    def read_contents(
        self, reader: ContentReader, message: Message, recipients: Recipients
    ) -> Contents:
        question = self._fetch_unless_outdated(reader.lookups, message)
        return self.read(reader, message, question, recipients) if question else {}

    def _fetch_unless_outdated(self, lookups: Lookups, message: Message) -> Question | None:
        try:
            question = lookups.question(not_none(message.source), not_none(message.about_id))
        except NotFound:
            return None
        return None if self.is_outdated(question) else question


@dataclass(frozen=True, kw_only=True)
class RecordMailKind(Kind):
    """Mail to the e-mail address of a record, such as an application, and not of a member.

    Its delivery is addressed to the record's id. The mail counts as outdated if the owning service
    no longer has the record, or has no e-mail address for it.
    """

    fetch: Fetch
    is_outdated: Callable[[RecordMail], bool]
    read: Callable[[ContentReader, Message, RecordMail], Content]
    is_security: bool = True
    flags_address: bool = False


@dataclass(frozen=True, kw_only=True)
class CodeKind(Kind):
    """Mail whose delivery holds both a code and its e-mail address, and expires with the code."""

    read: Callable[[ContentReader, str], Content]


def never(_: object) -> bool:
    """The `is_outdated` of mail that is true whenever it arrives."""
    return False
