from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.events.event import Event
from infra.http import Created, route
from infra.organisation.tree import ROOT
from infra.service import subscribe
from services.membership.dependencies import EntrypointsBase
from services.membership.member_record import vocabulary
from services.membership.member_record.genders import GenderRequest, set_gender
from services.membership.member_record.member import Member
from services.membership.member_record.vocabulary import (
    TopicData,
    VocabularyQuery,
    VocabularyWord,
    WordRequest,
    WordResponse,
    add_interests,
)


class MemberRecordEntrypoints(EntrypointsBase):
    @route("GET", "/vocabulary", "membership:read", response=WordResponse)
    def list_vocabulary(self, query: VocabularyQuery) -> Page[VocabularyWord]:
        """List the vocabulary of interests and competences."""
        with self.database.read_only() as session:
            return vocabulary.list_words(session, query)

    @route("POST", "/vocabulary", "membership:write", response=WordResponse)
    def add_vocabulary_word(self, body: WordRequest) -> Created[VocabularyWord]:
        """Add a word to the vocabulary of the whole party."""
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            return Created(*vocabulary.add_word(session, body))

    @route("PUT", "/members/<uuid:member_id>/gender", "membership:write")
    def set_gender(self, member_id: UUID, body: GenderRequest) -> GenderRequest:
        """Set a member's self-reported gender.

        Gender is used only for aggregate statistics on elected officials.
        """
        vault = self.open_vault()
        with self.database.transaction() as session:
            member = self.get_reachable(session, Member, member_id, lock=True)
            member.check_visible()
            set_gender(member, body.gender, vault)
        return body

    @subscribe("campaign.topic_added.v1")
    def add_topics(self, session: Session, events: list[Event[TopicData]]) -> None:
        add_interests(session, {event.data.word for event in events})
