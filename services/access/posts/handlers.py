from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.organisation.assignments import AssignmentData, EndedData, StartedData
from infra.service import Service, subscribe
from services.access.consultation_links.use_cases import withdraw_links
from services.access.party_accounts.use_cases import withdraw_members
from services.access.posts import schemas, use_cases


class PostHandlers(Service):
    @subscribe("membership.assignment_started.v1", StartedData)
    @subscribe("membership.assignment_ended.v1", EndedData)
    @subscribe("membership.assignment_voided.v1")
    def follow_posts(self, session: Session, events: list[Event[AssignmentData]]) -> None:
        use_cases.follow_posts(session, events)

    @subscribe("membership.member_erased.v1")
    def withdraw_members(self, session: Session, events: list[Event[schemas.MemberData]]) -> None:
        member_ids = {event.data.member_id for event in events}
        withdraw_members(session, member_ids)
        withdraw_links(session, member_ids)

    @subscribe("membership.member_merged.v1")
    def merge_members(self, session: Session, events: list[Event[schemas.MergedData]]) -> None:
        self.withdraw_members(session, [*events])
        for event in events:
            use_cases.reassign_posts(session, event.data.member_id, event.data.into_id)
