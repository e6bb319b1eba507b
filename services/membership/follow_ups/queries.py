from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.membership.follow_ups.models import FollowUp
from services.membership.follow_ups.schemas import FollowUpResponse, ListedFollowUp
from services.membership.personal_data.vault import Vault


def decrypt_follow_up(vault: Vault, follow_up: FollowUp) -> FollowUpResponse:
    text = None if follow_up.text is None else vault.decrypt(follow_up.text)["text"]
    return from_attributes(FollowUpResponse, follow_up, text=text)


def list_follow_ups(
    session: Session, tree: Tree, query: UnitPageQuery, vault: Vault
) -> Page[ListedFollowUp]:
    """Return the open and ended follow-ups of a unit and its descendants, latest first."""
    statement = select(FollowUp).where(is_within(FollowUp.unit, tree, query.unit), ~FollowUp.voided)
    stored = page(session, statement, (FollowUp.agreed_on, FollowUp.id), query)
    items = [
        from_attributes(
            ListedFollowUp,
            decrypt_follow_up(vault, follow_up),
            unit_name=tree.check_known(follow_up.unit).name,
        )
        for follow_up in stored.items
    ]
    return Page(items, stored.next)
