from collections.abc import Mapping
from urllib.parse import quote

from sqlalchemy.orm import Session

from infra.domain.organisation.merges import follow_merges
from infra.localisation.texts import ADDRESSES
from infra.service import Service, http
from infra.transport.http import RawResponse
from infra.validation.schema import provided_fields
from services.mail.preferences.preferences import (
    MergedPerson,
    Preferences,
    PreferencesPatch,
    lock_preferences,
    read_preferences,
    save_preferences,
)
from services.mail.sending import unsubscribe_links
from services.mail.sending.unsubscribe_links import (
    LinkTokenRequest,
    PreferencesRequest,
    PreferencesResponse,
)


class PreferenceEntrypoints(Service):
    @http("GET", "/me/preferences", "me")
    def get_my_preferences(self, session: Session) -> Preferences:
        """Get the signed-in member's preferences: which mail and calls to receive."""
        return Preferences(**read_preferences(session, self.caller.require_person().member_id))

    @http("PATCH", "/me/preferences", "me")
    def update_my_preferences(self, session: Session, body: PreferencesPatch) -> Preferences:
        """Change the signed-in member's preferences: which mail and calls to receive."""
        own_id = self.caller.require_person().member_id
        lock_preferences(session)
        member_id = follow_merges(session, MergedPerson, [own_id])[own_id].last_id
        save_preferences(session, member_id, provided_fields(body))
        return Preferences(**read_preferences(session, member_id))

    @http("POST", "/unsubscribe", None)
    def unsubscribe(self, session: Session, query: LinkTokenRequest) -> PreferencesResponse:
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

    @http("POST", "/preferences/lookup", None, writes=False)
    def get_preferences(self, session: Session, body: LinkTokenRequest) -> PreferencesResponse:
        """Get which mail and calls a person accepts, given their unsubscribe link's token."""
        return unsubscribe_links.get_preferences(session, body.token)

    @http("PATCH", "/preferences", None)
    def update_preferences(self, session: Session, body: PreferencesRequest) -> PreferencesResponse:
        """Change which mail and calls a person accepts, given their unsubscribe link's token."""
        return unsubscribe_links.update_preferences(session, body)
