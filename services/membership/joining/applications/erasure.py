"""Erases the joining forms that a person has sent."""

from collections.abc import Container

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.domain.mailed_codes import MAX_ATTEMPTS
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.membership.joining.applications.models import (
    Application,
)
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.identities import caller_unit
from services.membership.member_details.member import Member
from services.membership.member_details.same_person import same_sender_condition


def erase_applications(
    session: Session, person: Member | Prospect, spared: Container[str] = ()
) -> None:
    """Erase the personal data in the joining forms that have the person's e-mail and first name.

    The name must match because relatives share e-mail addresses. Forms outside the caller's units
    are kept. An officer could otherwise cancel anybody's application by registering a fake member
    with the applicant's details, and then erasing that member.
    """
    # A new member gets the id of their form. A form that used a proof keeps its details after the
    # person has joined, so find it by that id too, in case their name or e-mail has changed since.
    joined_by_condition = (Application.id == person.id) & Application.used_proof
    forms = select(Application.id).where(
        same_sender_condition(Application, person) | joined_by_condition
    )
    if callers_unit := caller_unit():
        forms = forms.where(subtree_condition(Application.unit, load_tree(session), callers_unit))
    ids = [form_id for form_id in session.scalars(forms) if str(form_id) not in spared]
    # The rows stay for a day, because the daily limits count them. Registrars do not see an
    # unconfirmed form, and nobody can confirm a form whose attempts at the code are used up.
    session.execute(
        update(Application)
        .where(Application.id.in_(ids))
        .values(
            personal=None,
            email_index=None,
            first_name_index=None,
            status="unconfirmed",
            attempts=MAX_ATTEMPTS,
            expires_at=clock.now() + RETENTION.forms,
        )
    )
