from infra.http import route
from infra.organisation.tree import ROOT
from infra.service import Service
from services.mail.templates import schemas, use_cases
from services.mail.templates.variables import REPLACEABLE


class TemplateRoutes(Service):
    @route("GET", "/templates", "mail:templates")
    def list_mail_templates(self, query: schemas.LanguageQuery) -> schemas.TemplatesResponse:
        """List the templates that the party can replace. Those with an answer link are fixed."""
        with self.read_only_in(ROOT) as (session, _):
            items = [
                use_cases.describe_template(session, kind, query.language) for kind in REPLACEABLE
            ]
        return schemas.TemplatesResponse(items=items)

    @route("PUT", "/templates/<kind>", "mail:templates")
    def replace_mail_template(
        self, kind: str, query: schemas.LanguageQuery, body: schemas.TemplateRequest
    ) -> schemas.TemplateResponse:
        """Replace the template of a kind of message in one language, for the whole party."""
        with self.transaction_in(ROOT) as (session, _):
            use_cases.replace_template(session, kind, query.language, body)
            return use_cases.describe_template(session, kind, query.language)

    @route("DELETE", "/templates/<kind>", "mail:templates")
    def reset_mail_template(
        self, kind: str, query: schemas.LanguageQuery
    ) -> schemas.TemplateResponse:
        """Go back to the built-in template of a kind of message."""
        with self.transaction_in(ROOT) as (session, _):
            use_cases.reset_template(session, kind, query.language)
            return use_cases.describe_template(session, kind, query.language)

    @route("POST", "/templates/<kind>/preview", "mail:templates")
    def preview_mail_template(
        self, kind: str, query: schemas.LanguageQuery, body: schemas.TemplateRequest
    ) -> schemas.Preview:
        """Render a template with invented values, without storing it."""
        with self.read_only_in(ROOT):
            return use_cases.preview_template(kind, query.language, body)
