"""Takes a form from unconfirmed to joined or declined.

A caller that can admit somebody must take `lock_identities` before it locks the application.
"""

import secrets
from contextlib import suppress
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.database import advisory_lock, insert_ignore
from infra.errors import Conflict
from infra.events import outbox
from infra.ids import new_id
from infra.organisation.tree import Tree
from infra.security.url_keys import digest
from infra.validation.schema import UNSET
from services.membership.applications.events import ApplicationDeclined, ApplicationSubmitted
from services.membership.applications.known_people import find_member, find_prospect
from services.membership.applications.limits import (
    check_unconfirmed_limits,
    free_mailbox_mark,
    has_too_many_joins,
)
from services.membership.applications.models import RETENTION, Application, Details, JoiningSettings
from services.membership.applications.queries import code_of, details_of, needs_approval
from services.membership.applications.schemas import ConfirmationRequest, JoiningRequest
from services.membership.checks import check_open_unit
from services.membership.lifecycle.joins import join_all
from services.membership.lifecycle.updates import update_member
from services.membership.lifecycle.use_cases import rejoin_member
from services.membership.members.erased_people import Erased
from services.membership.members.identity_indexes import lock_identities
from services.membership.members.models import HOME_KINDS
from services.membership.members.schemas import MemberPatch, MemberRequest, RejoinRequest
from services.membership.personal_data.vault import Vault

FORMS_LOCK = 20261249


def submit_form(
    session: Session, tree: Tree, vault: Vault, request: JoiningRequest, client: str
) -> None:
    """Store a form, and ask for its mail. The call is idempotent, and never looks at the register.

    A form beyond its mailbox's limit is stored like any other, but gets no mail. An error would
    tell a stranger that the address has been used here.
    """
    details = Details(
        name=request.name,
        email=request.email,
        phone=request.phone,
        language=request.language,
        source=request.source,
        interest_key=digest(request.interest_key).hex() if request.interest_key else None,
    )
    advisory_lock(session, FORMS_LOCK)
    if stored := _lock_by_key(session, request.key):
        is_same = (stored.unit, stored.protected) == (request.unit, request.protected)
        if not is_same or details_of(vault, stored) not in (details, {}):
            message = "The key belongs to another form. Send a new key."
            raise Conflict(message, {"key": [message]})
        return
    check_open_unit(tree, request.unit, HOME_KINDS)
    client_mark = vault.index("client", client)
    check_unconfirmed_limits(session, request.unit, client_mark)
    application = Application(
        id=new_id(),
        key_digest=digest(request.key),
        unit=request.unit,
        protected=request.protected,
        personal=vault.encrypt(details),
        mailbox_mark=free_mailbox_mark(session, vault, request.email),
        client_mark=client_mark,
        attempts=0,
        sent_at=clock.now(),
    )
    application.set_status("unconfirmed")
    session.add(application)
    if application.mailbox_mark:
        outbox.append(session, ApplicationSubmitted(application_id=application.id))


def confirm_form(
    session: Session, tree: Tree, vault: Vault, request: ConfirmationRequest
) -> tuple[Application | None, int]:
    """Return the confirmed application, or None and how many attempts are left. Always commit.

    It waits for a registrar if the party says so, if the address is or was another record's, or if
    many have joined from the same network address.
    """
    found = session.scalar(select(Application.id).filter_by(key_digest=digest(request.key)))
    is_right = found is not None and secrets.compare_digest(request.code, code_of(vault, found))
    if is_right:
        # Anybody can send guesses, and they must not hold up the register.
        lock_identities(session)
    application = _lock_by_key(session, request.key)
    if application is None:
        return None, 0
    if application.status != "unconfirmed":
        return (application if is_right else None), 0
    if not application.attempts_left:
        return None, 0
    if not (is_right and application.mailbox_mark):
        application.attempts += 1
        return None, application.attempts_left
    application.set_status("waiting")
    known = find_member(session, tree, vault, details_of(vault, application))
    must_wait = needs_approval(session) or has_too_many_joins(session, application.client_mark)
    if known.relation == "member" if known else not must_wait:
        # Somebody who was erased today can join from tomorrow on.
        with suppress(Erased):
            approve(session, tree, vault, application)
    return application, 0


def approve(session: Session, tree: Tree, vault: Vault, application: Application) -> None:
    """Make the applicant a member from today. A former member rejoins with their old record."""
    if application.status == "joined":
        return
    if application.status != "waiting":
        raise Conflict("The application was declined. Ask the person to apply again.")
    details = details_of(vault, application)
    known = find_member(session, tree, vault, details)
    if known is None or known.relation == "same_address":
        request = _member_request(session, vault, application, details)
        join_all(session, tree, [request], vault, way="application")[0].result()
    elif known.relation == "former_member":
        _readmit(session, tree, vault, application, known.member_id)
    application.set_status("joined")


def decline(session: Session, application: Application) -> None:
    if application.status == "joined":
        raise Conflict("The applicant has joined. End the membership instead.")
    if application.status == "waiting":
        application.set_status("declined")
        outbox.append(session, ApplicationDeclined(application_id=application.id))


def set_approval(session: Session, is_needed: bool) -> None:
    insert_ignore(session, JoiningSettings, [{"id": 1, "needs_approval": is_needed}])
    session.get_one(JoiningSettings, 1).needs_approval = is_needed


def delete_expired(session: Session) -> None:
    session.execute(delete(Application).where(Application.expires_at <= clock.now()))
    is_old = Application.sent_at <= clock.now() - RETENTION["unconfirmed"]
    marked = update(Application).where(is_old, Application.client_mark.is_not(None))
    session.execute(marked.values(client_mark=None))


def _lock_by_key(session: Session, key: str) -> Application | None:
    query = select(Application).where(Application.key_digest == digest(key))
    return session.scalar(query.with_for_update())


def _member_request(
    session: Session, vault: Vault, application: Application, details: Details
) -> MemberRequest:
    prospect = find_prospect(session, vault, details)
    return MemberRequest(
        id=application.id,
        unit=application.unit,
        joined_on=clock.today(),
        source=prospect.source if prospect else details["source"],
        prospect_id=prospect.id if prospect else None,
        interests=prospect.interests if prospect else [],
        name=details["name"],
        email=details["email"],
        phone=details["phone"],
        language=details["language"],
        protected=application.protected,
    )


def _readmit(
    session: Session, tree: Tree, vault: Vault, application: Application, member_id: UUID
) -> None:
    details = details_of(vault, application)
    changes = MemberPatch(
        phone=details["phone"] or UNSET,
        language=details["language"],
        protected=application.protected or UNSET,
    )
    request = RejoinRequest(
        unit=application.unit, joined_on=clock.today(), source=details["source"]
    )
    rejoin_member(session, tree, member_id, request)
    update_member(session, member_id, changes, vault)
