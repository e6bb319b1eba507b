"""The mail service owns e-mail messages, their deliveries, and what recipients have turned off.

It mostly reacts to the other services' events, in `automatic/entrypoints.py`. Its own main event is
`CourseOffered`, in `messages/course_offers.py`. The use case `record_offer`, in the same module,
publishes it when an invitation to a course has been sent. The service's README lists all its
events.
"""

from infra.service.unit_handlers import UnitHandlers
from services.mail.automatic.entrypoints import AutomaticMailEntrypoints
from services.mail.mailings.entrypoints import MailingEntrypoints
from services.mail.members.entrypoints import MemberEntrypoints
from services.mail.preferences.entrypoints import PreferenceEntrypoints
from services.mail.sending.entrypoints import SendingEntrypoints
from services.mail.texts.entrypoints import TextEntrypoints
from services.mail.to_do.entrypoints import ToDoEntrypoints


class MailService(
    AutomaticMailEntrypoints,
    MailingEntrypoints,
    SendingEntrypoints,
    TextEntrypoints,
    ToDoEntrypoints,
    PreferenceEntrypoints,
    MemberEntrypoints,
    UnitHandlers,
):
    """Mail sends the party's e-mail. Only Samtal's own pages and services can ask it to send."""

    name = "mail"
