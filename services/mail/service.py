from infra.service.unit_handlers import UnitHandlers
from services.mail.automatic.handlers import AutomaticHandlers
from services.mail.automatic.jobs import ReminderJobs
from services.mail.bounces.jobs import BounceJobs
from services.mail.choices.routes import ChoiceRoutes
from services.mail.mailbox.routes import MailboxRoutes
from services.mail.mailings.routes import MailingRoutes
from services.mail.member_changes.handlers import MemberHandlers
from services.mail.privacy.routes import PrivacyRoutes
from services.mail.retention.jobs import RetentionJobs
from services.mail.sending.jobs import SendingJobs
from services.mail.sending.routes import StatusRoutes
from services.mail.sign_in.routes import SignInRoutes
from services.mail.templates.routes import TemplateRoutes
from services.mail.unsubscribe.routes import UnsubscribeRoutes
from services.mail.weeks.routes import WeekRoutes


class MailService(
    AutomaticHandlers,
    BounceJobs,
    MailboxRoutes,
    MailingRoutes,
    MemberHandlers,
    PrivacyRoutes,
    ReminderJobs,
    RetentionJobs,
    SendingJobs,
    SignInRoutes,
    StatusRoutes,
    TemplateRoutes,
    UnitHandlers,
    UnsubscribeRoutes,
    WeekRoutes,
    ChoiceRoutes,
):
    name = "mail"
