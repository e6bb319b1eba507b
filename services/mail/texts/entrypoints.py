from sqlalchemy.orm import Session

from infra.programme.tree import ROOT
from infra.service import Service, http
from services.mail.texts import templates
from services.mail.texts.templates import REPLACEABLE


class TextEntrypoints(Service):
    @http("GET", "/templates", "mail:templates")
    def list_mail_templates(
        self, session: Session, query: templates.LanguageQuery
    ) -> templates.TemplatesResponse:
        """List the mail templates that the party can replace with its own wording."""
        self.authorise_unit(session, ROOT)
        items = [templates.describe_template(session, kind, query.language) for kind in REPLACEABLE]
        return templates.TemplatesResponse(items=items)

    @http("PATCH", "/templates/<kind>", "mail:templates")
    def replace_mail_template(
        self,
        session: Session,
        kind: str,
        query: templates.LanguageQuery,
        body: templates.TemplatePatch,
    ) -> templates.TemplateResponse:
        """Replace the subject or text of a kind of message in one language, for the whole party."""
        self.authorise_unit(session, ROOT)
        templates.replace_template(session, kind, query.language, body)
        return templates.describe_template(session, kind, query.language)

    @http("DELETE", "/templates/<kind>", "mail:templates")
    def reset_mail_template(
        self, session: Session, kind: str, query: templates.LanguageQuery
    ) -> templates.TemplateResponse:
        """Go back to the built-in template of a kind of message."""
        self.authorise_unit(session, ROOT)
        templates.reset_template(session, kind, query.language)
        return templates.describe_template(session, kind, query.language)

    @http(
        "POST",
        "/templates/<kind>/preview",
        "mail:templates",
        writes=False,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def preview_mail_template(
        self,
        session: Session,
        kind: str,
        query: templates.LanguageQuery,
        body: templates.TemplateRequest,
    ) -> templates.Preview:
        """Render a template with invented values, without storing it."""
        self.authorise_unit(session, ROOT)
        return templates.preview_template(kind, query.language, body)
