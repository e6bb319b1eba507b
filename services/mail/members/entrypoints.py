from collections.abc import Sequence
from typing import cast

from sqlalchemy.orm import Session

from infra.contracts.export_sections import read_sections
from infra.contracts.privacy import (
    EXPORT_PERSON,
    GET_HISTORY,
    History,
    PersonExport,
    PersonRequest,
)
from infra.domain.organisation.erasures import store_erasures
from infra.domain.organisation.merges import MergeData
from infra.events.event import Event
from infra.service import subscribe
from infra.service.token_revocations import RevokedTokens, TokenRevocations
from infra.transport.rpc.internal import internal
from services.mail.choices.preferences import OptOutData, apply_opt_outs
from services.mail.members.changes import (
    ErasedData,
    LinkedData,
    ProspectData,
    apply_merges,
    erase_people,
    forget_erased,
    merge_joined_prospects,
    revoke_unsubscribe_tokens,
)
from services.mail.members.privacy import SECTIONS, history_of


class MemberEntrypoints(TokenRevocations):
    def revoke_link_tokens(self, session: Session, revocations: Sequence[RevokedTokens]) -> None:
        for each in revocations:
            if each.includes_own:
                revoke_unsubscribe_tokens(session, each.member_id, each.revoked_at)

    @internal(EXPORT_PERSON["mail"], "person:export")
    def internal_export_person(self, body: PersonRequest) -> PersonExport:
        """Get everything that this service stores about a person."""
        with self.database.read_only() as session:
            return PersonExport(sections=read_sections(session, SECTIONS, body))

    @internal(GET_HISTORY["mail"], "person:export")
    def internal_get_history(self, body: PersonRequest) -> History:
        """List the messages sent to a person, for the timeline of their history in the party."""
        with self.database.read_only() as session:
            return History(entries=history_of(session, body.ids))

    @subscribe("membership.member_merged.v1", MergeData)
    @subscribe("membership.merge_voided.v1", MergeData)
    @subscribe("membership.opt_out_recorded.v1", OptOutData)
    @subscribe("membership.member_erased.v1", ErasedData)
    def merge_and_erase_members(
        self, session: Session, events: list[Event[MergeData | OptOutData | ErasedData]]
    ) -> None:
        """Apply merges, opt-outs and then erasures, so that an erasure covers the other two."""
        merges = [event for event in events if isinstance(event.data, MergeData)]
        if merges:
            apply_merges(session, cast("list[Event[MergeData]]", merges))
        if opt_outs := [each.data for each in events if isinstance(each.data, OptOutData)]:
            apply_opt_outs(session, opt_outs)
        if erased := {each.data.member_id for each in events if isinstance(each.data, ErasedData)}:
            store_erasures(session, erased)
        forget_erased(session, {event.data.member_id for event in events})

    @subscribe("membership.prospect_linked.v1")
    def follow_prospects(self, session: Session, events: list[Event[LinkedData]]) -> None:
        links = {event.data.prospect_id: event.data.member_id for event in events}
        merge_joined_prospects(session, links)

    @subscribe("membership.prospect_erased.v1")
    @subscribe("membership.prospect_withdrawn.v1")
    def erase_prospects(self, session: Session, events: list[Event[ProspectData]]) -> None:
        erase_people(session, {event.data.prospect_id for event in events})
