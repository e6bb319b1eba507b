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
    follow_up = FollowUp(**vars(request), digest=vault.digest("follow_up", values))
    follow_up.text = None if request.text is None else vault.encrypt({"text": request.text})

    def check() -> None:
        check_not_future("agreed_on", request.agreed_on)
        check_not_before("until", request.until, request.agreed_on, "the follow-up was agreed")
        tree.check_active_on(request.unit, request.agreed_on)

    stored, is_new = create_one(
        session, follow_up, check=check, is_replay=lambda stored: stored.digest == follow_up.digest
    )
    unit = tree.check_known(stored.unit)
    if is_new and unit.kind == "branch" and unit.parent is not None and reaches(unit.parent):
        count_facts(session, [(unit.parent, "follow_up", stored.agreed_on)])
    return stored, is_new
