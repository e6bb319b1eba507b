from functools import partial
from operator import attrgetter

from sqlalchemy.orm import Session

from infra.database import Created
from infra.database.paging import Page
from infra.events.event import Event
from infra.programme.tree import ROOT, Tree
from infra.service import event_handler, http
from services.membership.dependencies import EntrypointsBase
from services.membership.member_details import privacy_notice, queries, vocabulary
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import OptionalPurpose
from services.membership.member_details.queries import MembersQuery, list_in_union
from services.membership.member_details.views import ShownMemberResponse
from services.membership.member_details.vocabulary import (
    TopicData,
    VocabularyQuery,
    VocabularyWord,
    WordRequest,
    WordResponse,
    add_interests,
)


class MemberRecordEntrypoints(EntrypointsBase):
    @http("GET", "/members", "membership:read", in_stable_api=True)
    def list_members(
        self, session: Session, tree: Tree, query: MembersQuery, headers: OptionalPurpose
    ) -> Page[ShownMemberResponse]:
        """List the members of a unit and its descendants, by id.

        To read personal data here, an officer must have just used their passkey.
        """
        view = self.member_view(session, headers.purpose)
        if headers.purpose:
            self.caller.require_recent_auth()
        read = partial(queries.list_members, session, tree)
        page = list_in_union(view.vault, query, read, attrgetter("personal"))
        return Page(view.show_members(page.items, "list"), page.next)

    @http("GET", "/members/<uuid:member_id>", "membership:read", in_stable_api=True)
    def get_member(
        self, session: Session, member: Member, headers: OptionalPurpose
    ) -> ShownMemberResponse:
        """Read a member.

        Reading personal data requires an `X-Purpose` header and the scope `membership:personal`.
        """
        view = self.member_view(session, headers.purpose)
        return view.show_members([member], "read")[0]

    @http("GET", "/vocabulary", "membership:units", response=WordResponse, in_stable_api=True)
    def list_vocabulary(self, session: Session, query: VocabularyQuery) -> Page[VocabularyWord]:
        """List the vocabulary of interests and competences."""
        return vocabulary.list_words(session, query)

    @http("POST", "/vocabulary", "membership:write", response=WordResponse)
    def add_vocabulary_word(self, session: Session, body: WordRequest) -> Created[VocabularyWord]:
        """Add an interest or competence to the vocabulary that the whole party shares."""
        self.authorise_unit(session, ROOT)
        return vocabulary.add_word(session, body)

    @http("GET", "/privacy-notice", None)
    def get_privacy_notice(
        self, session: Session, query: privacy_notice.NoticeQuery
    ) -> privacy_notice.NoticeResponse:
        """Read the privacy notice, or an earlier version of it. No token is needed.

        A form that links to the notice sends its `version` as `notice_version`, which is stored
        with the consent. Without `notice_version`, the version that is then current is stored.
        """
        return privacy_notice.read_notice(session, query.version)

    @http("GET", "/privacy-notice/source", "membership:appoint")
    def get_privacy_notice_source(self, session: Session) -> privacy_notice.NoticeSource:
        """Read the privacy notice with its placeholders, for editing. Needs a party-wide token."""
        self.authorise_unit(session, ROOT)
        return privacy_notice.read_source(session)

    @http("PATCH", "/privacy-notice/source", "membership:appoint", max_body=privacy_notice.MAX_BODY)
    def publish_privacy_notice(
        self, session: Session, body: privacy_notice.NoticeRequest
    ) -> privacy_notice.NoticeResponse:
        """Publish a new version of the privacy notice. Needs a party-wide token."""
        self.authorise_unit(session, ROOT)
        privacy_notice.publish_notice(session, body.texts)
        return privacy_notice.read_notice(session)

    @event_handler("campaign", "topic_added")
    def add_topics(self, session: Session, events: list[Event[TopicData]]) -> None:
        add_interests(session, {event.data.word for event in events})
