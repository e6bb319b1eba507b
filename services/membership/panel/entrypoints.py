"""The routes of the member panel, an anonymous survey. Each round of the survey is a wave.

Head office plans a wave and invites a random sample, whom the mail service sends their links. The
answers are published when the wave is closed, by head office or by the job `close_waves`.
"""

from typing import Annotated

from sqlalchemy.orm import Session

from infra.contracts.recipients import (
    CREATE_ANSWER_LINKS,
    GET_QUESTION,
    AnswerLinks,
    AnswerLinksRequest,
    Question,
    QuestionRequest,
)
from infra.database import Created
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.security.caller import Caller
from infra.service import http, internal_rpc, timer
from infra.validation.query_strings import Paging
from infra.validation.schema import EmptyRequest, from_attributes
from services.membership.dependencies import EntrypointsBase, LockedTree
from services.membership.member_details.vault import Vault
from services.membership.panel import answers, schemas, use_cases
from services.membership.panel.models import Wave
from services.membership.panel.sampling import invite_sample


def check_party_wide(caller: Caller, tree: Tree, _: Wave) -> None:
    caller.require_access(tree, ROOT)


PartyWave = Annotated[Wave, check_party_wide]
"""A route's wave, loaded from the id in its path. Only a party-wide caller gets it."""


class PanelEntrypoints(EntrypointsBase):
    @http("POST", "/panel/waves", "membership:organise", needs_recent_passkey=False)
    def plan_wave(
        self, session: Session, body: schemas.WaveRequest
    ) -> Created[schemas.WaveResponse]:
        """Plan a wave (one round of the member survey)."""
        self.authorise_unit(session, ROOT)
        created = use_cases.plan_wave(session, body)
        return Created(_with_counts(session, created.value), is_new=created.is_new)

    @http("GET", "/panel/waves", "membership:read")
    def list_waves(self, session: Session, query: Paging) -> Page[schemas.WaveResponse]:
        """List the survey waves, latest opening date first."""
        self.authorise_unit(session, ROOT)
        waves = use_cases.list_waves(session, query)
        return Page(use_cases.waves_with_counts(session, waves.items), waves.next)

    @http("GET", "/panel/waves/<uuid:wave_id>", "membership:read")
    def get_wave(self, session: Session, wave: PartyWave) -> schemas.WaveResponse:
        """Read a survey wave."""
        return _with_counts(session, wave)

    @http(
        "POST",
        "/panel/waves/<uuid:wave_id>/invitations",
        "membership:organise",
        needs_recent_passkey=False,
    )
    def invite_to_wave(
        self, session: Session, tree: LockedTree, wave: PartyWave, body: schemas.InvitationsRequest
    ) -> Created[schemas.InvitationsResponse]:
        """Invite a random sample of members to a survey wave.

        The sample is drawn among the members with a working e-mail address. The mail service sends
        each of them a link, so the caller gets no token.
        """
        created = invite_sample(session, tree, wave, body)
        response = from_attributes(schemas.InvitationsResponse, created.value)
        return Created(response, is_new=created.is_new)

    @http(
        "POST",
        "/panel/waves/<uuid:wave_id>/close",
        "membership:organise",
        needs_recent_passkey=False,
    )
    def close_wave(
        self, session: Session, wave: PartyWave, body: EmptyRequest
    ) -> schemas.WaveResponse:
        """Close a round of the member survey, and publish its answers as anonymous events."""
        return _with_counts(session, use_cases.close_wave(session, wave))

    @http("POST", "/panel/answers/lookup", None, untraced=True, max_body=2000, writes=False)
    def get_panel_link(
        self, session: Session, vault: Vault, body: schemas.PanelLinkRequest
    ) -> schemas.PanelLink:
        """Say whether the token from an invitation to the member survey can still be used."""
        return schemas.PanelLink(is_usable=answers.is_usable(session, vault, body.token))

    @http("POST", "/panel/answers", None, untraced=True, max_body=2000)
    def answer_panel(
        self, session: Session, vault: Vault, body: schemas.PanelRequest
    ) -> Created[schemas.PanelTaken]:
        """Answer the member survey, using the single-use token from an invitation."""
        answers.record_answer(session, vault, body)
        return Created(schemas.PanelTaken(taken=True), is_new=True)

    @internal_rpc(GET_QUESTION["membership"], "membership:mail")
    def internal_get_question(self, body: QuestionRequest) -> Question:
        """Return the details of a survey round that the mail service needs for invitations."""
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return use_cases.question_of(get_row(session, Wave, body.id))

    @internal_rpc(CREATE_ANSWER_LINKS["membership"], "membership:mail")
    def internal_create_answer_links(self, body: AnswerLinksRequest) -> AnswerLinks:
        """Create the links with which the sampled members answer a round of the survey."""
        vault = self.open_vault()
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return answers.create_answer_links(session, vault, body)

    @timer(interval=60, eager=True)
    def close_waves(self) -> bool:
        with self.database.transaction() as session:
            return use_cases.close_finished_wave(session, clock.today())


def _with_counts(session: Session, wave: Wave) -> schemas.WaveResponse:
    return use_cases.waves_with_counts(session, [wave])[0]
