"""Tells the registrars when an officer enters an expelled member as a prospect.

To that officer the person looks like any former member, so somebody else must decide about a call.
"""

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.events import outbox
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from services.membership.events import MailRequested
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.queries import find_same_members
from services.membership.member_details.attempts import count_attempt
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.merging.stored_pairs import EXPELLED
from services.membership.roles.oversight import nearest_holders


def report_if_expelled(session: Session, tree: Tree, vault: Vault, prospect: Prospect) -> None:
    """Mail the nearest registrars, at most once a day for each member and unit."""
    query = select(Member.id).where(Member.id.in_(find_same_members(session, tree, prospect)))
    for member_id in session.scalars(
        query.filter_by(status="left", departure_reason=EXPELLED)
    ).all():
        if count_attempt(session, vault, "expelled", f"{prospect.unit} {member_id}", 1):
            _, ids = nearest_holders(session, tree, prospect.unit, PROGRAMME.roles_with("register"))
            mail = MailRequested(
                kind="prospect_to_check", to_ids=ids, unit=prospect.unit, about_id=member_id
            )
            outbox.append(session, mail)
