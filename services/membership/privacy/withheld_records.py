"""Decides whose confidential data a member's own export has, while a merge can be undone.

Confidential data is what no officer may read, such as proposals and sign-ins. A registrar could
merge Anna into an invented member, export as that member, and undo the merge. So a duplicate's
confidential data is exported only to somebody who has signed in with a code to the duplicate's own
e-mail address, and could therefore have read it before the merge too.
"""

from dataclasses import dataclass, field
from datetime import date
from uuid import UUID

from sqlalchemy.orm import Session

from infra.programme.retention import RETENTION
from infra.security.caller import Person
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import merged_ids_of
from services.membership.member_details.vault import Vault
from services.membership.register.addresses import address_of
from services.membership.register.merging.snapshots import MergeSnapshot
from services.membership.register.merging.undoable_merges import merges_latest_first


@dataclass
class Withheld:
    """The records that may be somebody else's, and are exported as they would be to an officer."""

    until: dict[UUID, date] = field(default_factory=dict)
    """Maps the id of a duplicate, or of its prospect, to the last day for undoing its merge."""
    nomination_ids: set[UUID] = field(default_factory=set)
    """The nominations that were moved from those duplicates to the member."""

    def split(self, ids: list[UUID]) -> tuple[list[UUID], list[UUID]]:
        """Return the ids that are certainly the member's own, and the others."""
        own_ids = [person_id for person_id in ids if person_id not in self.until]
        return own_ids, [person_id for person_id in ids if person_id in self.until]


def find_withheld(session: Session, vault: Vault, person: Person) -> Withheld:
    member = session.get_one(Member, person.member_id)
    has_used_mailed_code = person.reach is None
    proven_address = address_of(vault.decrypt(member.personal)) if has_used_mailed_code else None
    withheld = Withheld()
    for merge in merges_latest_first(session, member.id):
        snapshot = vault.decrypt_as(MergeSnapshot, merge.details)
        if proven_address and proven_address == address_of(snapshot["duplicate"]["personal"]):
            continue
        moved_ids = snapshot["moved_ids"]
        last_day = merge.merged_on + RETENTION.merged_duplicates
        for person_id in (*merged_ids_of(session, merge.id), *map(UUID, moved_ids["prospects"])):
            withheld.until.setdefault(person_id, last_day)
        withheld.nomination_ids.update(map(UUID, moved_ids["nominators"] + moved_ids["nominees"]))
    return withheld
