from infra.http import route
from infra.organisation.tree import ROOT
from infra.service import Service
from services.training.introduction import schemas, use_cases


class IntroductionRoutes(Service):
    @route("GET", "/introduction", "training:read")
    def get_introduction(self) -> schemas.IntroductionResponse:
        """Read the text of the digital introduction."""
        with self.read_only_in(ROOT) as (session, _):
            return use_cases.read_texts(session)

    @route("PUT", "/introduction", "training:write")
    def replace_introduction(
        self, body: schemas.IntroductionRequest
    ) -> schemas.IntroductionResponse:
        """Replace the text of the digital introduction for the whole party."""
        with self.transaction_in(ROOT) as (session, _):
            use_cases.replace_texts(session, body)
            return use_cases.read_texts(session)

    @route("GET", "/me/introduction", "me")
    def get_my_introduction(self) -> schemas.OwnIntroduction:
        """Read the digital introduction, as the member who has signed in."""
        with self.database.read_only() as session:
            return use_cases.read_own(session, self.caller.require_person().member_id)

    @route("PUT", "/me/introduction", "me")
    def set_my_introduction(self, body: schemas.OwnIntroductionRequest) -> schemas.OwnIntroduction:
        """Complete the digital introduction as the member who has signed in, or undo that."""
        member_id = self.caller.require_person().member_id
        with self.database.transaction() as session:
            return use_cases.set_completed(session, member_id, body.is_completed)
