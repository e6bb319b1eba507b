"""Members who were merged into others."""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import Base
from infra.organisation.merges import Merge, follow_merges


class MergedMember(Merge, Base):
    __tablename__ = "counted_double"


def resolve_merged_ids(session: Session, members: Collection[UUID]) -> dict[UUID, UUID]:
    """Map each member id to its current id after merges.

    A cycle of merges resolves to the smallest id in the cycle.
    """
    ends = follow_merges(session, MergedMember, members)
    return {member_id: min(end.cycle, default=end.last_id) for member_id, end in ends.items()}
