"""The variables of mail that presents an activity or a course session, such as an invitation.

Each such kind of mail in `kinds.py` names one `read_` function here. It is called just before
sending, and returns the template's variables for each recipient. `signup_mail.py` has the functions
for mail about a person's own sign-ups.

The function gets the message's occasions that are not outdated, earliest first. There are several
only if the message is about several dates of a series. The main variables are `unit`, `title`,
`when`, and `details`, which is a block of text with the time, place and agenda.

An occasion's `link` leads to its online meeting, and is only for people who have a seat.
"""

from collections.abc import Sequence
from dataclasses import replace
from datetime import timedelta
from functools import cache

from infra.contracts.occasions import OccasionDetails, public_path_of
from infra.contracts.recipients import Recipient
from infra.formats import ical
from infra.localisation import clock
from infra.validation.schema import not_none
from services.mail.messages.models import Message
from services.mail.texts.contents import Content, ContentReader, Contents
from services.mail.texts.phrases import Phrases
from services.mail.texts.plain_mail import officer_values

Occasions = Sequence[OccasionDetails]
Recipients = Sequence[Recipient]


def is_over_or_cancelled(occasion: OccasionDetails) -> bool:
    return occasion.is_over or occasion.is_cancelled


def is_reminder_outdated(occasion: OccasionDetails) -> bool:
    """Whether the occasion has begun, is cancelled, or has been moved to after tomorrow."""
    if is_over_or_cancelled(occasion):
        return True
    if occasion.starts_on is None:  # A self-paced course.
        return False
    if occasion.starts_on > clock.today() + timedelta(days=1):
        return True
    if occasion.starts_at is None:  # It has a day, but no time of day.
        return occasion.starts_on <= clock.today()
    return occasion.starts_at <= clock.now()


def skip_cancelled_date(occasion: OccasionDetails) -> OccasionDetails:
    """For a series whose first date is cancelled, return the next date instead."""
    coming = [later_date for later_date in occasion.later_dates if later_date.ends_at > clock.now()]
    if not occasion.is_cancelled or not coming:
        return occasion
    # A later date has only the fields that differ between dates, such as the times and the place.
    first = replace(occasion, **vars(coming[0]), starts_on=clock.day_of(coming[0].starts_at))
    return replace(first, is_cancelled=False, is_over=False, later_dates=coming[1:])


def with_later_dates(occasion: OccasionDetails) -> list[OccasionDetails]:
    """Return an occasion, followed by each later date of its series as an occasion of its own."""
    later = [replace(occasion, **vars(later_date)) for later_date in occasion.later_dates]
    return [occasion, *later]


def read_occasion(
    reader: ContentReader, message: Message, occasions: Occasions, recipients: Recipients
) -> Contents:
    """Describe the occasion without its online link. `overview_link` is the member's own page."""
    values = _invitation_values(reader, not_none(message.source), occasions[0])
    values = with_date_list(reader.phrases, values, occasions[0], occasions)
    return _for_all(recipients, Content(values | {"overview_link": f"{reader.site}/me"}))


def read_hosted_activity(
    reader: ContentReader, message: Message, occasions: Occasions, recipients: Recipients
) -> Contents:
    values = occasion_values(reader, "campaign", occasions[0])
    return _for_all(recipients, Content(values | {"overview_link": f"{reader.site}/me"}))


def read_activity_invitation(
    reader: ContentReader, message: Message, occasions: Occasions, recipients: Recipients
) -> Contents:
    occasion = occasions[0]
    leader = reader.lookups.byline(occasion.leader_id) if occasion.leader_id else None
    if message.is_to_prospects:
        # A prospect cannot sign in, and signs up on the public page. Link to that page only once.
        without_link = replace(occasion, link=None)
        values = occasion_values(reader, "campaign", without_link, leader, links_to_page=False)
        values["signup_link"] = _public_page(reader, occasion)
    else:
        values = _invitation_values(reader, "campaign", occasion, leader)
    values = with_date_list(reader.phrases, values, occasion, with_later_dates(occasion))
    values |= officer_values(reader, message)
    invitation = Content(values, flags={"is_formal": occasion.is_formal})
    return {recipient.person_id: _with_token(invitation, recipient) for recipient in recipients}


def _with_token(invitation: Content, recipient: Recipient) -> Content:
    """Make the sign-up link personal, if the recipient has a token that identifies them."""
    if recipient.invitation_token is None:
        return invitation
    link = f"{invitation.values['signup_link']}#i={recipient.invitation_token}"
    return invitation.with_values(signup_link=link)


def read_course_invitation(
    reader: ContentReader, message: Message, occasions: Occasions, recipients: Recipients
) -> Contents:
    course = occasions[0]
    source = not_none(message.source)
    is_self_paced_online = course.starts_on is None and course.link is not None
    if is_self_paced_online:
        # Such a course needs no seat, so the invitation has its link instead of one to sign up.
        values = occasion_values(reader, source, course) | {"signup_link": ""}
    else:
        values = _invitation_values(reader, source, course)
    values |= officer_values(reader, message)
    return _for_all(recipients, Content(values, offered_id=course.id))


def read_welcomes(reader: ContentReader, message: Message, members: Recipients) -> Contents:
    """Suggest a nearby activity and the digital introduction, where there are any.

    `offered_id` makes the sent mail count as an offer of that course to the member.
    """
    find = cache(reader.lookups.welcome_occasion)
    contents = {}
    for member in members:
        values = {"title": "", "when": "", "details": "", "introduction_link": ""}
        nearby = find("campaign", member.unit)
        if nearby.occasion and member.person_id not in nearby.participant_ids:
            values |= _invitation_values(reader, "campaign", nearby.occasion)
        values["unit"] = reader.unit_name(member.unit)
        offered_id = None
        introduction = find("training", member.unit).occasion
        if introduction and introduction.link is not None:
            values["introduction_link"] = _with_absolute_link(reader, introduction).link or ""
            offered_id = introduction.id
        contents[member.person_id] = Content(values, offered_id=offered_id)
    return contents


def _for_all(recipients: Recipients, content: Content) -> Contents:
    return {recipient.person_id: content for recipient in recipients}


def with_date_list(
    phrases: Phrases,
    values: dict[str, str],
    described: OccasionDetails,
    dates: Occasions,
    waits: Occasions = (),
) -> dict[str, str]:
    """Adapt the variables of the occasion `described` to a mail about several `dates`.

    The list of dates goes into the variable `dates`, which is empty for a single date. It also goes
    into `details`, after the first paragraph:

        before                          after
        When: Monday 2 March 2026       When: 2 dates
        Where: Folkets hus              Where: Folkets hus

        (the agenda)                    - Monday 2 March 2026
                                        - Monday 9 March 2026 (waiting list)

                                        (the agenda)
    """
    if len(dates) == 1:
        return values | {"dates": ""}
    when = f"{len(dates)} {phrases.dates}"
    date_list = phrases.format_dates(dates, described, waits)
    details = values["details"].replace(values["when"], when, 1)
    time_and_place, _, rest = details.partition("\n\n")
    details = f"{time_and_place}\n\n{date_list}\n\n{rest}".strip()
    return values | {"when": when, "dates": date_list, "details": details}


def _invitation_values(
    reader: ContentReader, source: str, occasion: OccasionDetails, leader: str | None = None
) -> dict[str, str]:
    """Describe an activity or course for an invitation. Omit the online meeting link."""
    values = occasion_values(reader, source, replace(occasion, link=None), leader)
    return values | {"signup_link": f"{reader.site}/me/calendar"}


def occasion_values(
    reader: ContentReader,
    source: str,
    occasion: OccasionDetails,
    leader: str | None = None,
    *,
    links_to_page: bool = True,
) -> dict[str, str]:
    """Return the main variables. `source` is "campaign" for an activity, or else "training"."""
    has_public_page = source == "campaign" and occasion.open
    page = _public_page(reader, occasion) if has_public_page and links_to_page else None
    return {
        "unit": reader.unit_name(occasion.unit),
        "title": occasion.title,
        "when": reader.phrases.format_when(occasion),
        "details": reader.phrases.format_details(
            _with_absolute_link(reader, occasion), page, leader
        ),
    }


def _public_page(reader: ContentReader, activity: OccasionDetails) -> str:
    return reader.site + public_path_of(reader.tree, activity.unit, activity.id)


def _with_absolute_link(reader: ContentReader, occasion: OccasionDetails) -> OccasionDetails:
    """Make an activity's or course's link absolute, if it is a path to a page in Samtal."""
    link = occasion.link or ""
    return replace(occasion, link=reader.site + link) if link.startswith("/") else occasion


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
