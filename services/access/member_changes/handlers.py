from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.organisation.assignments import AssignmentData, EndedData, StartedData
from infra.service import Service, subscribe
from services.access.consultation_links.use_cases import withdraw_links
from services.access.invitations.use_cases import invite_appointed
from services.access.links.use_cases import erase_creators
from services.access.member_changes import schemas, use_cases
from services.access.posts.use_cases import follow_posts


class MemberHandlers(Service):
    @subscribe("membership.assignment_started.v1", StartedData)
    @subscribe("membership.assignment_ended.v1", EndedData)
    @subscribe("membership.assignment_voided.v1")
    def follow_posts(self, session: Session, events: list[Event[AssignmentData]]) -> None:
        follow_posts(session, events)
        invite_appointed(session, self.units.tree(session), events)

    @subscribe("membership.address_changed.v1")
    def follow_addresses(self, session: Session, events: list[Event[schemas.MemberData]]) -> None:
        use_cases.end_mailed_sign_ins(session, events)

    @subscribe("membership.member_left.v1")
    def sign_out_leavers(self, session: Session, events: list[Event[schemas.LeftData]]) -> None:
        use_cases.end_sign_ins(session, [event for event in events if not event.data.rejoined])

    @subscribe("membership.member_erased.v1")
    def withdraw_members(self, session: Session, events: list[Event[schemas.MemberData]]) -> None:
        member_ids = {event.data.member_id for event in events}
        use_cases.end_sign_ins(session, events)
        withdraw_links(session, member_ids)
        erase_creators(session, [str(each) for each in member_ids])

    @subscribe("membership.member_merged.v1")
    def merge_members(self, session: Session, events: list[Event[schemas.MemberData]]) -> None:
        """The posts move with events of their own. The passkeys that opened them do not."""
        use_cases.end_sign_ins(session, events)
        withdraw_links(session, {event.data.member_id for event in events})
