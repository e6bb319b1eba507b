from sqlalchemy.orm import Session

from infra.database.idempotent_create import create_one
from infra.organisation.tree import Tree
from infra.validation.date_checks import check_not_before, check_not_future
from services.membership.checks import Reaches
from services.membership.facts.fact_counts import count_facts
from services.membership.follow_ups.models import FollowUp
from services.membership.follow_ups.schemas import FollowUpRequest
from services.membership.personal_data.vault import Vault


def create_follow_up(
    session: Session, tree: Tree, request: FollowUpRequest, vault: Vault, reaches: Reaches
) -> tuple[FollowUp, bool]:
    """Record an agreement to support a unit.

    If the unit is a branch, the agreement also counts towards the parent district's commitments.
    This happens only if the caller has access to the district.
    """
    values = {name: value for name, value in vars(request).items() if name != "id"}
    follow_up = FollowUp(**vars(request), voided=False, digest=vault.digest("follow_up", values))
    follow_up.text = None if request.text is None else vault.encrypt({"text": request.text})
    unit = tree.get(request.unit)
    if unit and unit.parent is not None and reaches(unit.parent):
        follow_up.counted_for = unit.parent

    def check() -> None:
        check_not_future("agreed_on", request.agreed_on)
        check_not_before("until", request.until, request.agreed_on, "the follow-up was agreed")
        tree.check_active_on(request.unit, request.agreed_on)

    stored, is_new = create_one(
        session, follow_up, check=check, is_replay=lambda stored: stored.digest == follow_up.digest
    )
    if is_new:
        _count(session, stored, 1)
    return stored, is_new


def void_follow_up(session: Session, follow_up: FollowUp) -> None:
    """Void a locked follow-up and delete its text. It no longer counts for the district."""
    if not follow_up.voided:
        follow_up.voided, follow_up.text = True, None
        _count(session, follow_up, -1)


def _count(session: Session, follow_up: FollowUp, change: int) -> None:
    if follow_up.counted_for is not None:
        count_facts(session, [(follow_up.counted_for, "follow_up", follow_up.agreed_on)], change)
