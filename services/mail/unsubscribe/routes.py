from collections.abc import Mapping
from urllib.parse import quote

from infra.http import Raw, route
from infra.service import Service
from services.mail.unsubscribe import use_cases
from services.mail.unsubscribe.schemas import ChoicesRequest, ChoicesResponse, KeyRequest


class UnsubscribeRoutes(Service):
    @route("POST", "/unsubscribe", None)
    def unsubscribe(self, query: KeyRequest) -> ChoicesResponse:
        """Turn off the group of the message that has this key, as in RFC 8058.

        Mail programs send a form as the body. It is ignored, in any encoding.
        """
        with self.database.transaction() as session:
            return use_cases.unsubscribe(session, query.key)

    @route("GET", "/unsubscribe", None)
    def open_unsubscribe_page(self, parameters: Mapping[str, str]) -> Raw:
        """Redirect to the page. This changes nothing, because mail scanners follow links."""
        key = quote(parameters.get("key", "")[:100], safe="")
        return Raw(b"", "text/plain", 303, headers={"Location": f"/avregistrera#k={key}"})

    @route("POST", "/choices/lookup", None)
    def get_choices(self, body: KeyRequest) -> ChoicesResponse:
        """Get the choices of the person who got the message with this key."""
        with self.database.read_only() as session:
            return use_cases.get_choices(session, body.key)

    @route("PATCH", "/choices", None)
    def update_choices(self, body: ChoicesRequest) -> ChoicesResponse:
        """Change the choices of the person who got the message with this key."""
        with self.database.transaction() as session:
            return use_cases.update_choices(session, body)
