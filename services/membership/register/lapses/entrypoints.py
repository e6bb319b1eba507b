import time
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import Created
from infra.programme.tree import Tree
from infra.service import http, timer
from infra.validation.query_strings import UnitQuery
from infra.validation.schema import EmptyRequest, from_attributes
from services.membership.dependencies import EntrypointsBase, LockedTree
from services.membership.member_details.identities import lock_identities
from services.membership.member_details.member import Member
from services.membership.member_details.revisions import guard_revision
from services.membership.register.fees import payments
from services.membership.register.fees.fee_lists import FEES_SCOPE, FoundFee, describe_fee
from services.membership.register.lapses import ending_job, endings, preview
from services.membership.register.lapses.counts import publish_lapses
from services.membership.register.lapses.endings import EndingResponse, LapseEnding

PAUSE_SECONDS = 0.05
"""The pause after each batch of memberships, which lets the process serve requests."""


class LapseEntrypoints(EntrypointsBase):
    @http("GET", "/lapses", "membership:write")
    def preview_lapses(
        self, session: Session, tree: Tree, query: UnitQuery
    ) -> preview.LapsesPreview:
        """Preview ending the memberships whose fee is unpaid after the programme's lapse period."""
        return preview.preview_lapses(session, tree, query.unit)

    @http(
        "POST",
        "/lapses/endings",
        "membership:write",
        response=EndingResponse,
        change_log_retention="short",
    )
    def end_lapses(
        self, session: Session, tree: LockedTree, body: endings.EndingRequest
    ) -> Created[LapseEnding]:
        """Start ending the lapsed memberships in a unit and below it, except those of officers.

        An officer must have just used their passkey. `GET /lapses` shows the progress.
        """
        return endings.start_ending(session, tree, body)

    @http(
        "POST",
        "/lapses/endings/<uuid:ending_id>/undo",
        "membership:write",
        handler_authorises=("ending_id",),
        change_log_retention="short",
    )
    def undo_ended_lapses(
        self, session: Session, ending_id: UUID, body: EmptyRequest
    ) -> EndingResponse:
        """Start restoring the lapsed memberships that one request ended, within 30 days of it."""
        lock_identities(session)
        ending = self.get_reachable(session, LapseEnding, ending_id, lock=True)
        endings.undo_ending(session, ending)
        return from_attributes(EndingResponse, ending)

    @http("POST", "/members/<uuid:member_id>/reinstate", FEES_SCOPE, in_stable_api=True)
    def reinstate(
        self, session: Session, tree: LockedTree, member: Member, body: payments.ReinstateRequest
    ) -> FoundFee:
        """Void the departure of somebody who was ended as unpaid, and whose fee covers today.

        If they were an officer on leaving, the caller also needs `membership:appoint`.
        """
        with guard_revision(member, body.revision):
            payments.reinstate(session, tree, member)
        return describe_fee(member)

    @timer(interval=2, eager=True)
    def advance_lapse_endings(self) -> bool:
        """End or restore the next batch of lapsed memberships, if an officer has asked for that."""
        with self.database.read_only() as session:
            if ending_job.find_running(session) is None:
                return False
        with self.database.transaction() as session:
            if not ending_job.advance_endings(session, self.unit_tree(session, lock=True)):
                publish_lapses(session)
        time.sleep(PAUSE_SECONDS)
        return True

    @timer(interval=300, eager=True)
    def count_lapses(self) -> bool:
        with self.database.transaction() as session:
            endings.delete_old_endings(session)
        with self.database.transaction() as session:
            publish_lapses(session)
        return False
