"""People who send the public forms, with a plain session."""

from datetime import date
from typing import Any
from uuid import UUID, uuid4

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.mail_requests import RecordMail
from infra.contracts.recipients import RecipientsRequest
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.security.link_tokens import digest
from services.membership.joining.applications import codes, forms
from services.membership.joining.applications.models import Application
from services.membership.joining.applications.queries import mail_to
from services.membership.joining.applications.schemas import (
    ApplicationRequest,
    ConfirmationRequest,
    JoiningRequest,
)
from services.membership.joining.applications.settings import JoiningRulePatch, change_rule
from services.membership.joining.interest_form import register_interest
from services.membership.joining.interest_schemas import InterestRequest
from services.membership.joining.mailed_links import SignupConfirmationRequest, confirm_signup
from services.membership.joining.prospects.models import InterestSubmission
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register import admissions
from services.membership.register.correspondence.recipients import get_recipients
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.new_memberships import join
from tests.membership.concurrency import locked
from tests.membership.factories.members import join_request

BORN = date(1980, 5, 17)
ASA: dict[str, Any] = {"name": "Åsa Öberg", "email": "asa@example.se", "phone": "+46701740605"}


class Form:
    """A form that has been sent."""

    def __init__(self, session: Session, vault: Vault, client: str = "", **changes: Any) -> None:
        self.session = session
        self.vault = vault
        self.tree = lock_tree(session)
        values: dict[str, Any] = {
            "token": uuid4().hex,
            "unit": "1280",
            "consent": True,
            "birth_date": BORN,
        }
        self.request = JoiningRequest(**values | ASA | changes)
        self.response = admissions.apply_to_join(session, self.tree, vault, self.request, client)
        self.row = session.scalars(select(Application).order_by(Application.id.desc())).all()[0]
        self.is_mailed = self.row.is_mailed
        self.code = self.row.code(vault.index)

    def confirm(
        self, code: str | None = None, token: str | None = None, form_id: UUID | None = None
    ) -> str | None:
        """Return the status, or None if the code is refused. Each browser has its own `token`."""
        token = token or self.request.token
        email = self.request.email
        request = ConfirmationRequest(
            token=token, email=email, code=code or self.code, form_id=form_id
        )
        accepted = codes.try_joining_code(self.session, self.vault, request)
        if accepted is None:
            return None
        return admissions.confirm_form(
            self.session, self.tree, self.vault, accepted.form_id, token
        ).status

    def mail(self) -> RecordMail:
        return mail_to(self.session, self.tree, self.vault, self.row.id)

    def approve(self) -> None:
        admissions.approve(self.session, self.tree, self.vault, self.row)


class WebsiteForm(Form):
    """A form that the party's website has passed on."""

    def __init__(self, session: Session, vault: Vault, **changes: Any) -> None:
        self.session = session
        self.vault = vault
        self.tree = lock_tree(session)
        values: dict[str, Any] = {"unit": "1280", "consent": True, "birth_date": BORN}
        self.request = ApplicationRequest(**values | ASA | changes)
        forms.submit_website_form(session, self.tree, vault, self.request, "website")
        self.row = session.scalars(select(Application).order_by(Application.id.desc())).first()
        self.is_mailed = self.row.is_mailed

    def follow_link(self) -> str | None:
        return self.confirm(self.row.code(self.vault.index), uuid4().hex, self.row.id)


def members(session: Session) -> list[Member]:
    return list(session.scalars(select(Member)))


def published(session: Session, name: str) -> int:
    session.flush()
    return len(session.scalars(select(OutboxRow.id).where(OutboxRow.name.contains(name))).all())


def requested_mails(session: Session, kind: str) -> int:
    """Count the requests for one kind of mail."""
    session.flush()
    bodies = session.scalars(select(OutboxRow.body).where(OutboxRow.name == "mail_requested"))
    return sum(orjson.loads(body)["data"]["kind"] == kind for body in bodies)


def register(session: Session, vault: Vault, **changes: Any) -> Member:
    member = join(session, lock_tree(session), join_request(**ASA | changes), vault).value
    return session.get_one(Member, member.id)


def leave(session: Session, member_id: UUID) -> None:
    end_membership(
        session,
        locked(session, Member, member_id),
        DepartureRequest(left_on=clock.today(), reason="own_request"),
    )


def show_interest(session: Session, vault: Vault, **changes: Any) -> str:
    values = {
        "token": uuid4().hex,
        "unit": "1281",
        "wish": "come",
        "consent": True,
        **ASA,
        **changes,
    }
    register_interest(session, lock_tree(session), InterestRequest(**values), vault)
    return str(values["token"])


def follow_guest_link(session: Session, vault: Vault, token: str) -> SignupConfirmationRequest:
    """Confirm the form that was sent with `token`, by the link that mail gets for its guest."""
    prospect_id = session.get_one(InterestSubmission, digest(token)).prospect_id
    lookup = RecipientsRequest(person_ids=[prospect_id], purpose="Confirmation")
    (guest,) = get_recipients(session, vault, lookup, "mail").recipients
    request = SignupConfirmationRequest(confirmation_token=guest.confirmation_token or "")
    confirm_signup(session, vault, request)
    return request


def require_approval(session: Session, is_needed: bool = True) -> None:
    change_rule(session, JoiningRulePatch(needs_approval=is_needed))
