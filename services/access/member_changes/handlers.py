from typing import cast

from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.organisation.assignments import AssignmentData, EndedData
from infra.service import Service, subscribe
from services.access.consultation_links.use_cases import withdraw_links
from services.access.invitations.schemas import AppointmentData
from services.access.invitations.use_cases import invite_appointed
from services.access.member_changes import schemas, use_cases
from services.access.member_changes.recipients import follow_recipients
from services.access.posts.use_cases import follow_posts


class MemberHandlers(Service):
    @subscribe("membership.assignment_started.v1", AppointmentData)
    @subscribe("membership.assignment_ended.v1", EndedData)
    @subscribe("membership.assignment_voided.v1", AssignmentData)
    @subscribe("membership.recipient_changed.v1", schemas.RecipientData)
    @subscribe("membership.member_erased.v1", schemas.MemberData)
    def follow_posts(
        self, session: Session, events: list[Event[AssignmentData | schemas.MemberData]]
    ) -> None:
        """Erase last, so that the end of a post in the same batch does not store the id again."""
        of_posts = [event for event in events if isinstance(event.data, AssignmentData)]
        if posts := cast("list[Event[AssignmentData]]", of_posts):
            follow_posts(session, posts)
            invite_appointed(session, self.units.tree(session), posts)
        if named := [event for event in events if isinstance(event.data, schemas.RecipientData)]:
            changes = cast("list[Event[schemas.RecipientData]]", named)
            follow_recipients(session, self.units.tree(session), changes)
        if erased := [event for event in events if type(event.data) is schemas.MemberData]:
            use_cases.erase_members(session, cast("use_cases.Events", erased))

    @subscribe("membership.address_changed.v1")
    def follow_addresses(self, session: Session, events: list[Event[schemas.MemberData]]) -> None:
        use_cases.end_mailed_sign_ins(session, events)

    @subscribe("membership.member_left.v1")
    def sign_out_leavers(self, session: Session, events: list[Event[schemas.LeftData]]) -> None:
        use_cases.end_sign_ins(session, [event for event in events if not event.data.rejoined])

    @subscribe("membership.member_merged.v1")
    def merge_members(self, session: Session, events: list[Event[schemas.MemberData]]) -> None:
        """The posts move with events of their own. The passkeys that opened them do not."""
        use_cases.end_sign_ins(session, events)
        withdraw_links(session, {event.data.member_id for event in events})
