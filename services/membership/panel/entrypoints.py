from uuid import UUID

from sqlalchemy.orm import Session

from infra import clock
from infra.correspondence.recipients import (
    AnswerLinks,
    AnswerLinksRequest,
    Question,
    QuestionRequest,
)
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.http import Created, route
from infra.organisation.tree import ROOT
from infra.rpc.internal import internal
from infra.service.job import job
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.membership.dependencies import EntrypointsBase
from services.membership.panel import schemas, use_cases
from services.membership.panel.models import Wave
from services.membership.panel.sampling import invite_sample
from services.membership.panel.use_cases import (
    close_finished_wave,
    list_waves,
    question_of,
    waves_with_counts,
)


class PanelEntrypoints(EntrypointsBase):
    @route("POST", "/panel/waves", "membership:organise")
    def plan_wave(self, body: schemas.WaveRequest) -> Created[schemas.WaveResponse]:
        """Plan a wave (one round of the member survey)."""
        with self.transaction_in(ROOT) as (session, _):
            wave, new = use_cases.plan_wave(session, body)
            return Created(_with_counts(session, wave), new)

    @route("GET", "/panel/waves", "membership:read")
    def list_waves(self, query: Paging) -> Page[schemas.WaveResponse]:
        """List the survey waves, latest opening date first."""
        with self.read_only_in(ROOT) as (session, _):
            waves = list_waves(session, query)
            return Page(waves_with_counts(session, waves.items), waves.next)

    @route("GET", "/panel/waves/<uuid:wave_id>", "membership:read")
    def get_wave(self, wave_id: UUID) -> schemas.WaveResponse:
        """Read a survey wave."""
        with self.read_only_in(ROOT) as (session, _):
            return _with_counts(session, get_row(session, Wave, wave_id))

    @route("POST", "/panel/waves/<uuid:wave_id>/invitations", "membership:organise")
    def invite_to_wave(
        self, wave_id: UUID, body: schemas.InvitationsRequest
    ) -> Created[schemas.InvitationsResponse]:
        """Invite a random sample of members to a survey wave.

        The sample is drawn among the members whom mail reaches. The mail service sends each of
        them a link, so the caller gets no token.
        """
        with self.transaction_in(ROOT) as (session, tree):
            draw, new = invite_sample(session, tree, wave_id, body)
        return Created(from_attributes(schemas.InvitationsResponse, draw), new)

    @route("POST", "/panel/waves/<uuid:wave_id>/close", "membership:organise")
    def close_wave(self, wave_id: UUID, body: schemas.CloseRequest) -> schemas.WaveResponse:
        """Close a survey wave and publish its answers."""
        with self.transaction_in(ROOT) as (session, _):
            return _with_counts(session, use_cases.close_wave(session, wave_id))

    @route("POST", "/panel/answers", None, anonymous=True, max_body=2000)
    def answer_panel(self, body: schemas.PanelRequest) -> Created[schemas.PanelTaken]:
        """Submit a panel answer with a single-use invitation token."""
        vault = self.open_vault()
        with self.database.transaction() as session:
            use_cases.record_answer(session, vault, body)
        return Created(schemas.PanelTaken(taken=True), new=True)

    @internal("membership:mail")
    def internal_get_question(self, body: QuestionRequest) -> Question:
        """Describe a survey wave for its invitation."""
        with self.read_only_in(ROOT) as (session, _):
            return question_of(get_row(session, Wave, body.id))

    @internal("membership:mail")
    def internal_create_answer_links(self, body: AnswerLinksRequest) -> AnswerLinks:
        """Create the links with which drawn members answer a survey wave."""
        vault = self.open_vault()
        with self.read_only_in(ROOT) as (session, _):
            return use_cases.create_answer_links(session, vault, body)

    @job(60)
    def close_waves(self) -> bool:
        with self.database.transaction() as session:
            return close_finished_wave(session, clock.today())


def _with_counts(session: Session, wave: Wave) -> schemas.WaveResponse:
    return waves_with_counts(session, [wave])[0]
