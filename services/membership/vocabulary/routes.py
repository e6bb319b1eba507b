from infra.database.paging import Page
from infra.http import Created, route
from infra.organisation.tree import ROOT
from services.membership.dependencies import MembershipRoutesBase
from services.membership.vocabulary import use_cases
from services.membership.vocabulary.models import VocabularyWord
from services.membership.vocabulary.schemas import VocabularyQuery, WordRequest, WordResponse


class VocabularyRoutes(MembershipRoutesBase):
    @route("GET", "/vocabulary", "membership:read", response=WordResponse)
    def list_vocabulary(self, query: VocabularyQuery) -> Page[VocabularyWord]:
        """List the vocabulary of interests and competences."""
        with self.database.read_only() as session:
            return use_cases.list_words(session, query)

    @route("POST", "/vocabulary", "membership:write", response=WordResponse)
    def add_vocabulary_word(self, body: WordRequest) -> Created[VocabularyWord]:
        """Add a word to the vocabulary of the whole party."""
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            return Created(*use_cases.add_word(session, body))
