from collections.abc import Mapping
from urllib.parse import quote

from sqlalchemy.orm import Session

from infra.domain.organisation.merges import follow_merges
from infra.localisation.texts import ADDRESSES
from infra.service import Service, http
from infra.transport.http import RawResponse
from infra.validation.schema import provided_fields
from services.mail.choices.preferences import (
    Choices,
    ChoicesPatch,
    MergedPerson,
    lock_choices,
    read_choices,
    save_choices,
)
from services.mail.sending import unsubscribe_links
from services.mail.sending.unsubscribe_links import (
    ChoicesRequest,
    ChoicesResponse,
    LinkTokenRequest,
)


class ChoiceEntrypoints(Service):
    @http("GET", "/me/choices", "me")
    def get_my_choices(self, session: Session) -> Choices:
        """Get the signed-in member's choices of which mail and calls to receive."""
        return Choices(**read_choices(session, self.caller.require_person().member_id))

    @http("PATCH", "/me/choices", "me")
    def update_my_choices(self, session: Session, body: ChoicesPatch) -> Choices:
        """Change the signed-in member's choices of which mail and calls to receive."""
        own_id = self.caller.require_person().member_id
        lock_choices(session)
        member_id = follow_merges(session, MergedPerson, [own_id])[own_id].last_id
        save_choices(session, member_id, provided_fields(body))
        return Choices(**read_choices(session, member_id))

    @http("POST", "/unsubscribe", None)
    def unsubscribe(self, session: Session, query: LinkTokenRequest) -> ChoicesResponse:
        """Unsubscribe in one click (RFC 8058) from mail like the message that held the token.

        Mail programs send a form as the body. It is ignored, in any encoding.
        """
        return unsubscribe_links.unsubscribe(session, query.token)

    @http("GET", "/unsubscribe", None)
    def open_unsubscribe_page(self, parameters: Mapping[str, str]) -> RawResponse:
        """Redirect to the unsubscribe page. Nothing changes, because mail scanners follow links."""
        token = quote(parameters.get("token", "")[:100], safe="")
        location = f"{ADDRESSES['unsubscribe']}#k={token}"
        return RawResponse(b"", "text/plain", 303, headers={"Location": location})

    @http("POST", "/choices/lookup", None, writes=False)
    def get_choices(self, session: Session, body: LinkTokenRequest) -> ChoicesResponse:
        """Get which mail and calls a person accepts, given their unsubscribe link's token."""
        return unsubscribe_links.get_choices(session, body.token)

    @http("PATCH", "/choices", None)
    def update_choices(self, session: Session, body: ChoicesRequest) -> ChoicesResponse:
        """Change which mail and calls a person accepts, given their unsubscribe link's token."""
        return unsubscribe_links.update_choices(session, body)
