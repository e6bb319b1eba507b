"""The variables of mail that concerns no activity or course: notices, mailings and questions."""

from collections.abc import Sequence
from urllib.parse import quote

from infra.contracts.recipients import Question, Recipient
from infra.domain.mailed_codes import clean_code
from infra.localisation.texts import ADDRESSES
from infra.validation.schema import not_none
from services.mail.messages.models import Message
from services.mail.texts.contents import Content, ContentReader, Contents


def read_notice(reader: ContentReader, message: Message, recipient: Recipient) -> Content:
    """Give `unit`, `unit_code`, and in `when` the time at which the message was requested."""
    unit = message.unit or recipient.unit
    values = {"unit": reader.unit_name(unit), "unit_code": quote(unit)}
    return Content(values | {"when": reader.phrases.format_instant(message.created_at)})


def read_large_read(reader: ContentReader, message: Message, recipient: Recipient) -> Content:
    day = reader.phrases.format_day(not_none(message.day))
    return read_notice(reader, message, recipient).with_values(day=day)


def read_prospect_to_check(
    reader: ContentReader, message: Message, recipient: Recipient
) -> Content:
    link = f"{reader.site}/members/{message.about_id}"
    return read_notice(reader, message, recipient).with_values(link=link)


def read_connection(reader: ContentReader, message: Message, recipient: Recipient) -> Content:
    name = not_none(message.connection_name)
    return read_notice(reader, message, recipient).with_values(connection=name)


def read_role_invitation(reader: ContentReader, message: Message, recipient: Recipient) -> Content:
    role = message.role or ""
    name = reader.phrases.roles.get(role, role.replace("_", " "))
    return read_notice(reader, message, recipient).with_values(role=name)


def read_sign_in_code(reader: ContentReader, code: str) -> Content:
    return Content({"secret": code, "code_link": f"{reader.site}/start#code={clean_code(code)}"})


def read_subscription(
    reader: ContentReader, message: Message, recipient: Recipient
) -> Content | None:
    # A prospect who has joined in the meantime has no token, and nothing to confirm.
    if recipient.subscription_token is None:
        return None
    page = f"{reader.site}{ADDRESSES['meet']}/{recipient.unit}"
    link = f"{page}#m={recipient.subscription_token}"
    return Content({"unit": reader.unit_name(recipient.unit), "link": link})


def read_new_mentee(reader: ContentReader, message: Message, recipient: Recipient) -> Content:
    return Content({"unit": reader.party, "overview_link": f"{reader.site}/me/details"})


def read_declined_host(reader: ContentReader, message: Message, recipient: Recipient) -> Content:
    day = reader.phrases.format_day(not_none(message.day))
    return Content({"unit": reader.unit_name(message.unit), "when": day})


def read_mailing(reader: ContentReader, message: Message, recipient: Recipient) -> Content:
    return Content(officer_values(reader, message))


def officer_values(reader: ContentReader, message: Message) -> dict[str, str]:
    """Return the template values of an officer's message: its unit, subject and text."""
    unit = reader.unit_name(message.unit)
    return {"unit": unit, "subject": message.subject or "", "text": message.text or ""}


def read_fee_reminders(
    reader: ContentReader, message: Message, recipients: Sequence[Recipient]
) -> Contents:
    """Leave out the members who have paid since the reminder was ordered."""
    ids = [recipient.person_id for recipient in recipients]
    debtor_ids = reader.lookups.still_in_audience(message.audience, ids)
    return dict.fromkeys(debtor_ids, Content({"unit": reader.unit_name(message.unit)}))


def read_question(
    reader: ContentReader, message: Message, question: Question, recipients: Sequence[Recipient]
) -> Contents:
    """Describe a consultation or survey, with a new personal link for each who may answer it."""
    values = officer_values(reader, message)
    values["title"] = question.title
    values["closes"] = reader.phrases.format_instant(question.closes_at)
    values["board_answer"] = question.board_answer or ""
    ids = [recipient.person_id for recipient in recipients]
    paths = reader.lookups.answer_paths(not_none(message.source), not_none(message.about_id), ids)
    return {
        member_id: Content(values | {"answer_link": reader.site + path})
        for member_id, path in paths.items()
    }
