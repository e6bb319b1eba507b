"""Makes members of the people who sent the public form for joining.

Take `lock_identities` before locking an application that may be admitted.
"""

from contextlib import suppress
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.queries import get_row
from infra.errors import Conflict
from infra.organisation.tree import Tree
from infra.security.mailed_codes import WRONG_GUESSES, is_same_code
from infra.security.url_keys import digest
from infra.validation.schema import UNSET
from services.membership.joining.applications import (
    Application,
    ConfirmationRequest,
    Details,
    code_of,
    details_of,
    find_member,
    find_prospect,
    has_too_many_joins,
    lock_by_key,
    needs_approval,
)
from services.membership.member_details.identities import Erased, lock_identities
from services.membership.member_details.member import Member, MemberPatch, MemberRequest
from services.membership.member_details.vault import Vault
from services.membership.register.addresses import record_quietly
from services.membership.register.joins import JoinRules, prepare_joins, store_joins
from services.membership.register.memberships import RejoinRequest, rejoin_member
from services.membership.register.updates import update_member


def confirm_form(
    session: Session, tree: Tree, vault: Vault, request: ConfirmationRequest
) -> tuple[Application | None, int]:
    """Return the confirmed application, or None and how many attempts are left. Always commit.

    It waits for a registrar if the party says so, if the address is or was another record's, or if
    many have joined from the same network address.
    """
    found = session.scalar(select(Application.id).filter_by(key_digest=digest(request.key)))
    is_right = found is not None and is_same_code(request.code, code_of(vault, found))
    if is_right:
        # Anybody can send guesses, and they must not hold up the register.
        lock_identities(session)
    application = lock_by_key(session, request.key)
    if application is None:
        return None, 0
    if application.status != "unconfirmed":
        return (application if is_right else None), 0
    if not application.attempts_left:
        return None, 0
    if not (is_right and application.mailbox_mark):
        application.attempts += 1
        WRONG_GUESSES.inc()
        return None, application.attempts_left
    application.set_status("waiting")
    known = find_member(session, tree, vault, application)
    must_wait = needs_approval(session) or has_too_many_joins(session, application.client_mark)
    if known.relation == "member" if known else not must_wait:
        # Somebody who was erased today can join from tomorrow on.
        with suppress(Erased):
            approve(session, tree, vault, application, by_officer=False)
    return application, 0


def approve(
    session: Session, tree: Tree, vault: Vault, application: Application, *, by_officer: bool = True
) -> None:
    """Make the applicant a member from today. A former member rejoins with their old record."""
    if application.status == "joined":
        return
    if application.status != "waiting":
        raise Conflict("The application was declined. Ask the person to apply again.")
    details = details_of(vault, application)
    known = find_member(session, tree, vault, application)
    if known is None or known.relation == "same_address":
        request = _member_request(session, vault, application, details)
        _admit(session, tree, vault, request, is_confirmed=by_officer)
    elif known.relation == "former_member":
        _readmit(session, tree, vault, application, known.member_id)
    application.set_status("joined")


def _admit(
    session: Session, tree: Tree, vault: Vault, request: MemberRequest, *, is_confirmed: bool
) -> None:
    [new] = prepare_joins(session, vault, [request])
    # Anybody can put a stranger's name and phone into an application, so those identify nobody.
    new.member.name_phone_mark = None
    if not is_confirmed:
        new.member.confirmed_at = None
    _, created = JoinRules(session, tree, [new]).accept(new)
    if created:
        store_joins(session, vault, [new])
        record_quietly(session, [new.member.id], "joining")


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
    )


def _readmit(
    session: Session, tree: Tree, vault: Vault, application: Application, member_id: UUID
) -> None:
    details = details_of(vault, application)
    changes = MemberPatch(
        phone=details["phone"] or UNSET,
        language=details["language"],
    )
    request = RejoinRequest(
        unit=application.unit, joined_on=clock.today(), source=details["source"]
    )
    member = get_row(session, Member, member_id, lock=True)
    rejoin_member(session, tree, member, request)
    update_member(session, member, changes, vault)
