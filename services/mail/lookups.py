"""Mail's RPC calls to the other services."""

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Any, TypeVar
from uuid import UUID

from nameko.exceptions import RemoteError

from infra.chunks import in_chunks
from infra.domain.correspondence import occasions, weeks
from infra.domain.correspondence.party import Party, PartyRequest
from infra.domain.correspondence.recipients import (
    MAX_IDS,
    AddressCode,
    AddressCodeRequest,
    AnswerLinks,
    AnswerLinksRequest,
    ApplicantLetter,
    ApplicantRequest,
    AudienceCounts,
    AudiencePage,
    AudienceRequest,
    Authors,
    AuthorsRequest,
    FormerAddress,
    FormerAddressRequest,
    Question,
    QuestionRequest,
    Recipient,
    RecipientsRequest,
    RecipientsResponse,
    Senders,
    SendersRequest,
    SignerLetter,
    SignerLetters,
    SignersRequest,
)
from infra.domain.privacy.leaders import Byline, BylineRequest
from infra.errors import Invalid, NotFound, Problem, Unavailable
from infra.validation.schema import dump, schema_of

Result = TypeVar("Result")


@dataclass(frozen=True)
class Lookups:
    """Typed RPC calls to the other services. Never make one inside a transaction.

    Each call raises NotFound for an unknown id, and Unavailable for any other problem. A service
    that has failed is not called again before its time in `backoff_until` (monotonic), so that its
    timeouts do not block other mail.
    """

    clients: Mapping[str, Callable[..., Any]]
    token: str
    backoff_until: dict[str, float] = field(default_factory=dict)

    def audience_page(self, request: AudienceRequest) -> AudiencePage:
        return self._call("membership", "list_audience", request, AudiencePage)

    def remaining(self, audience: Any, ids: Collection[UUID]) -> dict[UUID, bool]:
        """Return which of `ids` still belong to a message's audience.

        The result maps each person's id to whether they have a working e-mail address.
        """
        request = AudienceRequest(units=audience["units"], role=audience.get("role"))
        if audience.get("member_list") == "board":
            request = replace(request, member_list="board")
        if audience.get("member_list") == "prospects":
            request = replace(request, member_list="prospects", interest=audience.get("interest"))
        members: dict[UUID, bool] = {}
        for chunk in in_chunks(ids, MAX_IDS):
            page = self.audience_page(replace(request, member_ids=[*chunk]))
            members |= dict.fromkeys(page.no_address + page.bounced_before, False)
            members |= dict.fromkeys(page.reachable, True)
        return members

    def audience_counts(self, request: AudienceRequest) -> AudienceCounts:
        """Count a mailing's recipients. Raises Invalid for an unknown interest or competence."""
        return self._call("membership", "count_audience", request, AudienceCounts, Invalid)

    def senders(self, member_id: UUID) -> list[str]:
        request = SendersRequest(member_id=member_id)
        return self._call("membership", "list_senders", request, Senders).units

    def recipients(
        self,
        person_ids: Sequence[UUID],
        purpose: str,
        *,
        despite_bounce: bool = False,
        despite_departure: bool = False,
        despite_death: bool = False,
        sending_unit: str | None = None,
    ) -> RecipientsResponse:
        request = RecipientsRequest(
            person_ids=[*person_ids],
            purpose=purpose,
            despite_bounce=despite_bounce,
            despite_departure=despite_departure,
            despite_death=despite_death,
            sending_unit=sending_unit,
        )
        return self._call("membership", "get_recipients", request, RecipientsResponse)

    def party_name(self, default: str) -> str:
        """Return the party's name, or `default` if the name is unset or cannot be fetched."""
        try:
            return self._call("access", "get_party", PartyRequest(), Party).name or default
        except Unavailable:
            return default

    def applicant_letter(self, application_id: UUID) -> ApplicantLetter:
        request = ApplicantRequest(application_id=application_id)
        return self._call("membership", "get_applicant_letter", request, ApplicantLetter)

    def signer_letters(self, signature_ids: Sequence[UUID]) -> list[SignerLetter]:
        request = SignersRequest(signature_ids=[*signature_ids])
        return self._call("membership", "get_signer_letters", request, SignerLetters).letters

    def authors(self, proposal_ids: Sequence[UUID]) -> dict[UUID, Recipient]:
        """Return the proposals' authors who can get mail, by proposal id. This is not logged."""
        request = AuthorsRequest(proposal_ids=[*proposal_ids])
        ids = self._call("campaign", "get_authors", request, Authors).member_ids
        if not ids:
            return {}
        people = RecipientsRequest(person_ids=[*ids.values()], purpose="Proposal", is_logged=False)
        found = self._call("membership", "get_recipients", people, RecipientsResponse).recipients
        # A member with several of the proposals is returned once, and so gets one mail.
        proposal_of = {member_id: UUID(proposal_id) for proposal_id, member_id in ids.items()}
        return {proposal_of[each.person_id]: each for each in found}

    def former_address(self, change_id: UUID) -> FormerAddress:
        request = FormerAddressRequest(change_id=change_id)
        return self._call("membership", "get_former_address", request, FormerAddress)

    def address_code(self, request_id: UUID) -> AddressCode:
        request = AddressCodeRequest(request_id=request_id)
        return self._call("membership", "get_address_code", request, AddressCode)

    def question(self, source: str, question_id: UUID) -> Question:
        request = QuestionRequest(id=question_id)
        return self._call(source, "get_question", request, Question)

    def answer_paths(self, source: str, question_id: UUID, ids: Sequence[UUID]) -> dict[UUID, str]:
        """Map member ids to new personal URL paths for answering a consultation or a survey."""
        request = AnswerLinksRequest(question_id=question_id, member_ids=[*ids])
        service = "access" if source == "campaign" else source
        response = self._call(service, "create_answer_links", request, AnswerLinks)
        return {link.member_id: link.path for link in response.links}

    def occasion(self, source: str, occasion_id: UUID) -> occasions.OccasionDetails:
        request = occasions.OccasionRequest(id=occasion_id)
        return self._call(source, "get_occasion", request, occasions.OccasionDetails)

    def byline(self, leader_id: UUID) -> str | None:
        request = BylineRequest(member_id=leader_id)
        return self._call("membership", "get_byline", request, Byline).text

    def participants(self, source: str, occasion_id: UUID) -> occasions.Participants:
        request = occasions.OccasionRequest(id=occasion_id)
        return self._call(source, "list_participants", request, occasions.Participants)

    def occasions_on(self, source: str, day: date) -> list[UUID]:
        request = occasions.DayRequest(day=day)
        return self._call(source, "list_occasions", request, occasions.OccasionIds).ids

    def welcome_occasion(self, source: str, unit: str) -> occasions.OccasionDetails | None:
        request = occasions.WelcomeRequest(unit=unit)
        response = self._call(source, "get_welcome_occasion", request, occasions.WelcomeOccasion)
        return response.occasion

    def own_activities(self, request: occasions.OwnActivitiesRequest) -> occasions.OwnActivities:
        return self._call("campaign", "list_own_activities", request, occasions.OwnActivities)

    def own_courses(self, member_id: UUID, since: date) -> list[occasions.OccasionDetails]:
        request = occasions.OwnOccasionsRequest(member_id=member_id, since=since)
        return self._call("training", "list_own_occasions", request, occasions.OwnOccasions).items

    def week(self, source: str, request: weeks.WeekRequest, result: type[Result]) -> Result:
        """Fetch the data that the service `source` contributes to a unit's weekly mail."""
        return self._call(source, "get_week", request, result)

    def officers(self, unit: str) -> list[weeks.Officer]:
        request = weeks.OfficersRequest(unit=unit)
        return self._call("membership", "list_officers", request, weeks.Officers).items

    def _call(
        self,
        service: str,
        method: str,
        request: object,
        result: type[Result],
        refusal: type[Problem] = NotFound,
    ) -> Result:
        started = time.monotonic()
        unavailable = Unavailable(f"{service} does not answer. Try again in a few seconds.")
        if started < self.backoff_until.get(service, 0):
            raise unavailable
        body = dump(type(request), request)
        try:
            reply = self.clients[service](f"internal_{method}", self.token, body=body)
        except refusal:
            raise
        except (Problem, RemoteError) as error:
            if isinstance(error, Unavailable):
                now = time.monotonic()
                self.backoff_until[service] = now + (now - started)
            raise unavailable from None
        loaded: Result = schema_of(result, ignore_unknown=True).load(reply)
        return loaded
