"""Makes members of the people who sent the public form for joining.

1. `apply_to_join` stores the form as an unconfirmed application, and has a code mailed.
2. `confirm_form` runs when the applicant enters the code. They usually become a member at once.
3. Otherwise the application waits until a registrar calls `approve`.

A browser that has just confirmed the same e-mail address, for example to sign a petition, has a
signed "proof" of that. The proof replaces the code, so steps 1 and 2 then happen in one request.

Lock order: call `lock_identities`, which prevents duplicate members, before locking an application.
"""

from datetime import date
from typing import Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database.queries import get_row
from infra.domain.mailed_codes import wrong_code
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.security.link_tokens import digest
from infra.validation.partial_dates import includes
from services.membership.joining.applications.codes import invalidate_codes
from services.membership.joining.applications.decisions import log_decision
from services.membership.joining.applications.forms import submit_form
from services.membership.joining.applications.likely_members import find_similar_names
from services.membership.joining.applications.limits import has_too_many_new_memberships
from services.membership.joining.applications.matching import (
    find_member,
    find_member_for_registrar,
    lock_own_prospects,
)
from services.membership.joining.applications.models import Application, Details, details_of
from services.membership.joining.applications.schemas import JoiningRequest, JoiningResponse
from services.membership.joining.applications.settings import get_rule
from services.membership.joining.personal_links import find_recruiter
from services.membership.joining.proofs import is_valid_proof
from services.membership.joining.prospects.linking import link_prospects
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.bounces import remove_bounces_of_address
from services.membership.member_details.identities import caller_unit, lock_identities
from services.membership.member_details.matches import Duplicate, Erased
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import PERSONAL_FIELDS, combine
from services.membership.member_details.name_words import words_of_name
from services.membership.member_details.schemas import MemberPatch, MemberRequest, OwnUnion
from services.membership.member_details.vault import Vault
from services.membership.register.addresses import record_change_without_notice
from services.membership.register.merging.merged_fields import filled_in_fields
from services.membership.register.merging.stored_pairs import store_matches
from services.membership.register.new_memberships import (
    NewMembershipRules,
    prepare_new_memberships,
    store_new_memberships,
)
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from services.membership.register.updates import update_member


def apply_to_join(
    session: Session, tree: Tree, vault: Vault, request: JoiningRequest, client: str
) -> JoiningResponse:
    """Store a joining form, and confirm it at once if it has a valid proof. It is idempotent.

    `client` is the sender's IP address. A mailbox gets only a few mails a day. Over that limit,
    `submit_form` mails no code and leaves even a valid proof unused, so that nobody joins without
    being told.
    """
    has_proof = is_valid_proof(vault, request.proof, request.email)
    if has_proof:
        lock_identities(session)
    application = submit_form(session, tree, vault, request, client, has_proof=has_proof)
    if has_proof and application.used_proof:
        confirm_form(session, tree, vault, application.id, request.token)
    return JoiningResponse(is_confirmed=application.used_proof)


def confirm_form(
    session: Session, tree: Tree, vault: Vault, application_id: UUID, token: str
) -> Application:
    """Confirm an application to join, after the applicant has sent the mailed code or a proof.

    Its status becomes "joined", or "waiting" if a registrar must approve it.
    """
    lock_identities(session)
    application = get_row(session, Application, application_id, lock=True)
    if application.status != "unconfirmed":
        return application
    is_applicant_erased = application.personal is None
    if is_applicant_erased:
        raise wrong_code()
    invalidate_codes(session, application)
    application.token_digest = digest(token)
    # The application keeps this status, unless one of the two cases below ends with "joined".
    application.set_status("waiting")
    remove_bounces_of_address(session, application.email_index, application.unit)
    if _is_already_member(session, tree, vault, application):
        application.set_status("joined")
    elif not _needs_registrar(session, tree, vault, application):
        _join_at_once(session, tree, vault, application)
    log_decision(session, application)
    return application


def _join_at_once(session: Session, tree: Tree, vault: Vault, application: Application) -> None:
    """Make the applicant an unconfirmed member, whom the party has yet to verify.

    If the chosen unit erased the same person today, they cannot join until tomorrow, and the
    application is left waiting.
    """
    try:
        is_new = _admit(
            session, tree, vault, application, visible_unit=application.unit, is_verified=False
        )
    except Erased:
        return
    # Setting `sign_in_index` lets the browser that sent the form sign in once as the new member. A
    # proof may have been left behind on a shared device, so only a mailed code earns that.
    if is_new and not application.used_proof:
        application.sign_in_index = application.email_index
    application.set_status("joined")


def _is_already_member(
    session: Session, tree: Tree, vault: Vault, application: Application
) -> bool:
    """Return whether a current member has the applicant's e-mail address and first name."""
    # The public form has no token, so `caller_unit()` is None, and the whole party is searched.
    known = find_member(session, tree, vault, application, visible_unit=caller_unit())
    return known is not None and known.relation == "member"


def _needs_registrar(session: Session, tree: Tree, vault: Vault, application: Application) -> bool:
    """Return whether the application must wait for a registrar.

    It waits if a record in the chosen unit has the same e-mail address, if the party approves all
    applications, or if many have joined from the same IP address. A record in another unit causes
    no wait, because the wait would reveal that record to the chosen unit.

    It also waits if it has a personal number, whether or not the number is in use. Otherwise Bo
    could apply with Eva's number, and learn from the outcome whether she is a member.
    """
    if details_of(vault, application).get("personal_number"):
        return True
    with_same_email = find_member(session, tree, vault, application, visible_unit=application.unit)
    return (
        with_same_email is not None
        or get_rule(session).needs_approval
        or has_too_many_new_memberships(session, application.client_index)
    )


def approve(session: Session, tree: Tree, vault: Vault, application: Application) -> None:
    """Make the applicant a member from today. A former member rejoins with their old record.

    Raises Duplicate if another record has the applicant's personal number.
    """
    if application.status == "joined":
        return
    if application.status != "waiting":
        raise Conflict(
            "application_declined", "The application was declined. Ask the person to apply again."
        )
    registrars_unit = caller_unit()
    known = find_member_for_registrar(session, tree, vault, application, registrars_unit)
    if known and known.relation == "same_number":
        raise Duplicate([("personal_number_index", session.get_one(Member, known.member_id))])
    # "same_address" is somebody else with the applicant's e-mail address, such as a relative.
    if known is None or known.relation == "same_address":
        _admit(session, tree, vault, application, visible_unit=registrars_unit, is_verified=True)
    elif known.relation == "former_member":
        _readmit(session, tree, vault, application, known.member_id)
    # In the remaining case, the applicant is already a member, and only the status changes.
    application.set_status("joined")
    log_decision(session, application)


def _admit(
    session: Session,
    tree: Tree,
    vault: Vault,
    application: Application,
    *,
    visible_unit: str | None,
    is_verified: bool,
) -> bool:
    """Register the applicant as a new member, and note existing members who may be duplicates.

    Returns False if that was already done. Raises Conflict if the person is already registered, or
    was erased, within `visible_unit` (None for the whole party). A record outside that unit causes
    no refusal, because the refusal would reveal it to the unit's officers.
    """
    details = details_of(vault, application)
    prospects = lock_own_prospects(session, vault, details)
    source, recruiter = _source_and_recruiter(session, vault, details, prospects)
    earlier_interests = [interest for prospect in prospects for interest in prospect.interests]
    interests = [*details.get("interests", []), *earlier_interests]
    request = MemberRequest(
        id=application.id,
        unit=application.unit,
        joined_on=clock.today(),
        source=source,
        prospect_id=prospects[0].id if prospects else None,
        interests=list(dict.fromkeys(interests)),
        **_personal_fields(application, details),
    )
    likely_matches = find_similar_names(session, tree, vault, application, ROOT)
    [new] = prepare_new_memberships(session, vault, [request])
    member = new.member
    member.invited_by = recruiter
    member.notice_version = application.notice_version
    # Anybody can put a stranger's name and phone into an application, so those identify nobody.
    member.name_phone_index = None
    if not is_verified:
        member.confirmed_at = None
    accepted = NewMembershipRules(session, tree, [new], visible_unit).accept(new)
    if not accepted.is_new:
        return False
    store_new_memberships(session, vault, [new])
    record_change_without_notice(session, [member.id], "joining")
    # The first prospect was linked through the request's `prospect_id`.
    link_prospects(session, prospects[1:], member)
    store_matches(session, member.id, likely_matches)
    return True


def _source_and_recruiter(
    session: Session, vault: Vault, details: Details, prospects: list[Prospect]
) -> tuple[str, str | None]:
    """Return the applicant's source, such as `digital`, and the member who recruited them.

    `prospects` are the applicant's earlier records as a prospect, earliest first. The first one
    gives the source. The recruiter is the owner of the first personal link that the applicant
    followed, but later prospects from the public form are ignored. Otherwise Bo could take the
    credit for Eva, who is already a prospect, by sending that form in her name from his own link.
    """
    link_owner = find_recruiter(session, vault, details["via"])
    if not prospects:
        source = "recruiter" if link_owner else details["source"]
        return source, link_owner
    first, *later = prospects
    trusted = [first, *(prospect for prospect in later if not prospect.from_public_form)]
    for prospect in trusted:
        if prospect.invited_by:
            return first.source, prospect.invited_by
    return first.source, link_owner


def _personal_fields(application: Application, details: Details) -> dict[str, Any]:
    """Return the form's personal details as fields of a request to register or update a member."""
    fields = {name: value for name, value in details.items() if name in PERSONAL_FIELDS}
    fields["birth_date"] = date.fromisoformat(details["birth_date"])
    if union := details["union"]:
        sent_at = application.sent_at
        version = application.notice_version
        fields["union"] = OwnUnion(organisation=union, consent_at=sent_at, notice_version=version)
    return fields


def _readmit(
    session: Session, tree: Tree, vault: Vault, application: Application, member_id: UUID
) -> None:
    """Let a former member rejoin. Fields that the form left empty keep their old values."""
    details = details_of(vault, application)
    member = get_row(session, Member, member_id, lock=True)
    prospects = lock_own_prospects(session, vault, details)
    source, recruiter = _source_and_recruiter(session, vault, details, prospects)
    request = RejoinRequest(unit=application.unit, joined_on=clock.today(), source=source)
    rejoin_member(session, tree, member, request)
    member.notice_version = application.notice_version
    if recruiter:
        # `invited_by` is the owner of a personal link. `recruited_by` is a recruiter who was named
        # for the earlier membership, and would take precedence.
        member.recruited_by = None
        member.invited_by = recruiter
    fields = _personal_fields(application, details)
    changes = filled_in_fields(fields, "phone", "language", "gender", "union")
    stored = vault.decrypt(member.personal)
    if not words_of_name(details["name"]) <= words_of_name(stored["name"]):
        changes["name"] = details["name"]  # Such as a new surname, but not a shorter form.
    # The form can make a stored "1980" more exact, as 6 May 1980, but cannot contradict it. A
    # personal number already contains the exact date.
    if not stored.get("personal_number") and includes(stored["birth_date"], details["birth_date"]):
        changes["birth_date"] = fields["birth_date"]
        if number := details.get("personal_number"):
            changes["personal_number"] = number
    if interests := details.get("interests"):
        changes["interests"] = combine(member.interests, interests)
    update_member(session, member, MemberPatch(**changes), vault)
    link_prospects(session, prospects, member)
