from collections.abc import Sequence
from datetime import datetime
from typing import cast

from sqlalchemy.orm import Session

from infra.contracts.privacy import (
    GET_HISTORY,
    History,
    PersonRequest,
)
from infra.domain.organisation.erasures import store_erasures
from infra.domain.organisation.merges import MergeData
from infra.events.event import Event
from infra.service import PersonExports, event_handler, internal_rpc
from infra.service.token_revocations import RevokedTokens, TokenRevocations
from services.mail.members.changes import (
    ErasedData,
    LinkedData,
    ProspectData,
    WithdrawnData,
    apply_merges,
    merge_joined_prospects,
)
from services.mail.members.erasure import (
    erase_again_if_erased,
    erase_local_mail,
    erase_people,
    revoke_unsubscribe_tokens,
)
from services.mail.members.privacy import SECTIONS, history_of
from services.mail.preferences.preferences import OptOutData, apply_opt_outs


class MemberEntrypoints(PersonExports, TokenRevocations):
    export_sections = SECTIONS

    def revoke_link_tokens(self, session: Session, revocations: Sequence[RevokedTokens]) -> None:
        for revocation in revocations:
            if revocation.includes_own:
                revoke_unsubscribe_tokens(session, revocation.member_id, revocation.revoked_at)

    @internal_rpc(GET_HISTORY["mail"], "person:export")
    def internal_get_history(self, body: PersonRequest) -> History:
        """List the messages sent to a person, for the timeline of their history in the party."""
        with self.database.read_only() as session:
            return History(entries=history_of(session, body.ids))

    @event_handler("membership", "member_merged", data_class=MergeData)
    @event_handler("membership", "merge_voided", data_class=MergeData)
    @event_handler("membership", "opt_out_recorded", data_class=OptOutData)
    @event_handler("membership", "member_erased", data_class=ErasedData)
    def merge_and_erase_members(
        self, session: Session, events: list[Event[MergeData | OptOutData | ErasedData]]
    ) -> None:
        """Apply merges, opt-outs and then erasures, so that an erasure covers the other two."""
        merges = [event for event in events if isinstance(event.data, MergeData)]
        if merges:
            apply_merges(session, cast("list[Event[MergeData]]", merges))
        if opt_outs := [event.data for event in events if isinstance(event.data, OptOutData)]:
            apply_opt_outs(session, opt_outs)
        if erasures := [event for event in events if isinstance(event.data, ErasedData)]:
            erased = {event.data.member_id for event in erasures}
            store_erasures(session, erased)
            erase_local_mail(session, self.settings, erased, _latest_time(erasures))
        erase_again_if_erased(session, {event.data.member_id for event in events})

    @event_handler("membership", "prospect_linked")
    def follow_prospects(self, session: Session, events: list[Event[LinkedData]]) -> None:
        links = {event.data.prospect_id: event.data.member_id for event in events}
        merge_joined_prospects(session, links)

    @event_handler("membership", "prospect_erased", data_class=ProspectData)
    @event_handler("membership", "prospect_withdrawn", data_class=WithdrawnData)
    def erase_prospects(self, session: Session, events: list[Event[ProspectData]]) -> None:
        prospects = [event.data for event in events]
        withdrawn = [data for data in prospects if isinstance(data, WithdrawnData)]
        merges = {data.prospect_id: data.into_id for data in withdrawn if data.into_id}
        merge_joined_prospects(session, merges)
        prospect_ids = {data.prospect_id for data in prospects} - merges.keys()
        erase_local_mail(session, self.settings, prospect_ids, _latest_time(events))
        erase_people(session, prospect_ids)


def _latest_time(events: Sequence[Event[object]]) -> datetime:
    return max(datetime.fromisoformat(event.time) for event in events)
