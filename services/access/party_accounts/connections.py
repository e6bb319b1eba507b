from collections.abc import Collection
from uuid import UUID

from sqlalchemy import delete, or_
from sqlalchemy.orm import Session

from services.access.party_accounts.models import PartyAccount, SignIn


def disconnect(session: Session, member_ids: Collection[UUID]) -> None:
    """Disconnect the party accounts of these members, and end their sign-ins.

    An account may have been connected with a stolen link. It must not outlive that.
    """
    session.execute(delete(PartyAccount).where(PartyAccount.member_id.in_(member_ids)))
    is_theirs = or_(SignIn.officer_id.in_(member_ids), SignIn.member_id.in_(member_ids))
    session.execute(delete(SignIn).where(is_theirs))
