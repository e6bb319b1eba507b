from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.domain.tree import ROOT
from infra.http import Created, route
from infra.service.job import job
from infra.validation.query_strings import Paging
from services.membership.dependencies import EntrypointsBase
from services.membership.member_details.queries import get_own_member
from services.membership.register.own_pages.details import EmptyRequest, acting_for_self
from services.membership.welcome.trials import random_assignments, use_cases
from services.membership.welcome.trials.models import Trial
from services.membership.welcome.trials.schemas import (
    JoiningRate,
    OwnTrial,
    TrialRequest,
    TrialResponse,
)
from services.membership.welcome.trials.use_cases import describe_trial


class TrialEntrypoints(EntrypointsBase):
    @route("POST", "/trials", "membership:appoint", guard="lasting")
    def start_trial(self, session: Session, body: TrialRequest) -> Created[TrialResponse]:
        """Start a randomised trial that compares two ways of welcoming the next new members.

        Imported and returning members are not enrolled. Only one trial enrols at a time.
        """
        self.authorise_unit(session, ROOT)
        trial, is_new = use_cases.start_trial(session, body)
        return Created(describe_trial(session, trial), is_new)

    @route("GET", "/trials", "membership:read")
    def list_trials(self, session: Session, query: Paging) -> Page[TrialResponse]:
        """List the randomised trials of ways to welcome members, newest first, to any officer."""
        trials = page(session, select(Trial), (Trial.started_at, Trial.id), query)
        return Page([describe_trial(session, trial) for trial in trials.items], trials.next)

    @route(
        "POST",
        "/trials/<uuid:trial_id>/stop",
        "membership:appoint",
        checks_itself=("trial_id",),
        guard="lasting",
    )
    def stop_trial(self, session: Session, trial_id: UUID, body: EmptyRequest) -> TrialResponse:
        """Stop a randomised trial permanently. It is still listed, but never gets a result."""
        self.authorise_unit(session, ROOT)
        return describe_trial(session, use_cases.stop_trial(session, trial_id))

    @route("GET", "/joining-rate", "membership:appoint")
    def get_joining_rate(self, session: Session) -> JoiningRate:
        """Count recent new members, to estimate how long a randomised trial would take to fill."""
        self.authorise_unit(session, ROOT)
        return random_assignments.measure_joining_rate(session)

    @route("GET", "/me/trials", "me")
    def list_my_trials(self, session: Session) -> Page[OwnTrial]:
        """List the signed-in member's running trials, which compare ways to welcome members."""
        return Page(random_assignments.list_own_trials(session, get_own_member(session).id), None)

    @route("POST", "/me/trials/opt-out", "me")
    def opt_out_of_trials(self, session: Session, body: EmptyRequest) -> EmptyRequest:
        """Let the signed-in member opt out of randomised trials of welcome methods for good."""
        with acting_for_self(session) as member:
            random_assignments.opt_out(session, member.id)
        return body

    @job(300)
    def advance_trials(self) -> bool:
        with self.database.transaction() as session:
            use_cases.advance_trials(session)
        return False
