"""Stores the public forms for joining, within daily limits, and deletes expired forms.

A form is stored as an unconfirmed `Application`, and the applicant is mailed a code, which
`codes.py` checks. A browser that has just confirmed the same e-mail address sends a proof instead.
The party's own website can also pass on a form, which the applicant confirms by the mail's link.
"""

import json
from dataclasses import asdict
from datetime import date

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.core.ids import new_id
from infra.database import AdvisoryLock, advisory_lock
from infra.database.idempotent_create import ID_IN_USE
from infra.events import outbox
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree, check_open_unit
from infra.security import context
from infra.security.link_tokens import digest, new_token
from services.membership.events import MailRequested
from services.membership.joining.applications.limits import (
    check_unconfirmed_limits,
    mailbox_index_if_under_limit,
)
from services.membership.joining.applications.models import (
    Application,
    Details,
    blind_index_of_email,
    details_of,
)
from services.membership.joining.applications.schemas import (
    ApplicationRequest,
    FormFields,
    JoiningRequest,
)
from services.membership.member_details.attempts import (
    count_attempt,
    count_public_form,
    is_first_refusal_today,
)
from services.membership.member_details.birth_dates import check_minimum_age
from services.membership.member_details.member import HOME_KINDS
from services.membership.member_details.name_index import blind_index_of_first_name
from services.membership.member_details.privacy_notice import resolve_version
from services.membership.member_details.vault import Vault
from services.membership.member_details.vocabulary import check_words


def submit_form(
    session: Session,
    tree: Tree,
    vault: Vault,
    request: JoiningRequest,
    ip_address: str,
    *,
    has_proof: bool = False,
) -> Application:
    """Store and return an unconfirmed membership application, and have a mail sent about it.

    Every use of a proof must be mailed to the owner of the e-mail address, so that nobody joins
    without being told. If the mailbox has reached its daily limit, it only gets one notice of
    that, and a valid proof (`has_proof`) is therefore ignored.

    The call is idempotent. It never reads the register, so it cannot reveal who is a member.
    """
    details = _details_in(request, request.birth_date)
    details["via"] = request.via
    if request.interest_token:
        details["interest_token"] = digest(request.interest_token).hex()
    advisory_lock(session, AdvisoryLock.APPLICATION_FORMS)
    if stored := lock_by_token(session, request.token):
        _check_same_form(vault, stored, request.unit, details)
        return stored
    _check_may_join(tree, request.unit, request.birth_date)
    count_public_form(session, vault, "joining", ip_address)
    client_index = vault.index("client", ip_address)
    check_unconfirmed_limits(session, request.unit, client_index)
    return _store_form(
        session, vault, request, details, request.token, client_index, has_proof=has_proof
    )


def submit_website_form(
    session: Session, tree: Tree, vault: Vault, request: ApplicationRequest, website: str
) -> None:
    """Store a form that the caller `website` passes on, and have a mail sent about it.

    The limits that refuse an IP address do not apply, because one visitor could then close the form
    for everybody. In the limit on mails to one mailbox, the website counts as one client.

    Like `submit_form`, this never reads the register. Nor does the website get the application's
    id or token, with which it could find out later whether the applicant was a member already.
    """
    birth_date = request.resolve_birth_date()
    details = _details_in(request, birth_date)
    details["personal_number"] = request.personal_number
    details["interests"] = request.interests
    _check_may_join(tree, request.unit, birth_date)
    check_words(session, request)
    advisory_lock(session, AdvisoryLock.APPLICATION_FORMS)
    if _is_first_submission(session, vault, request, website):
        client_index = vault.index("client", f"website {website}")
        _store_form(session, vault, request, details, new_token(), client_index)


def _is_first_submission(
    session: Session, vault: Vault, request: ApplicationRequest, website: str
) -> bool:
    """Remember a website's request for a day, and return False if it is a repeat.

    Raises Conflict if the website has used the request's `retry_id` for another form.
    """
    if request.retry_id is None:
        return True
    content = json.dumps(asdict(request), default=str, sort_keys=True)
    if not count_attempt(session, vault, "website_form", f"{website} {content}", limit=1):
        return False
    websites_id = f"{website} {request.retry_id}"
    if not count_attempt(session, vault, "website_form_id", websites_id, limit=1):
        raise Conflict("id_in_use", ID_IN_USE)
    return True


def _check_may_join(tree: Tree, unit: str, birth_date: date) -> None:
    check_minimum_age(birth_date)
    check_open_unit(tree, unit, HOME_KINDS)


def _store_form(
    session: Session,
    vault: Vault,
    request: FormFields,
    details: Details,
    token: str,
    client_index: bytes,
    *,
    has_proof: bool = False,
) -> Application:
    application = Application(
        id=new_id(),
        token_digest=digest(token),
        unit=request.unit,
        personal=vault.encrypt(details),
        email_index=blind_index_of_email(vault, details),
        first_name_index=blind_index_of_first_name(vault, request.name),
        mailbox_index=mailbox_index_if_under_limit(session, vault, request.email, client_index),
        client_index=client_index,
        notice_version=resolve_version(session, request.notice_version),
        sent_at=clock.now(),
        request_id=context.current().correlation_id,
    )
    # `is_mailed` is true if the form got a `mailbox_index`, that is, if it was under the limit.
    application.used_proof = has_proof and application.is_mailed
    application.set_status("unconfirmed")
    session.add(application)
    if application.is_mailed:
        outbox.append(session, MailRequested(kind="joining", to_ids=[application.id]))
    elif is_first_refusal_today(session, vault, "joining", request.email):
        outbox.append(session, MailRequested(kind="code_limit", to_ids=[application.id]))
    return application


def _details_in(request: FormFields, birth_date: date) -> Details:
    return Details(
        name=request.name,
        email=request.email,
        phone=request.phone,
        birth_date=birth_date.isoformat(),
        street=request.street,
        postal_code=request.postal_code,
        city=request.city,
        country=request.country,
        gender=request.gender,
        union=request.union,
        language=request.language,
        source=request.source,
        interest_token=None,
        via=None,
    )


def _check_same_form(vault: Vault, stored: Application, unit: str, details: Details) -> None:
    """Raise Conflict unless a request with the token of the form `stored` repeats that form."""
    # The details are cleared when the applicant joins or is erased, which leaves only the unit.
    has_other_details = stored.personal and details_of(vault, stored) != details
    if stored.unit != unit or has_other_details:
        message = "The token belongs to another form. Send a new token."
        raise Conflict("token_in_use", message, {"token": [message]})


def delete_expired(session: Session) -> None:
    """Delete the expired forms, and clear the hashed IP addresses that no rate limit needs."""
    session.execute(delete(Application).where(Application.expires_at <= clock.now()))
    old_condition = Application.sent_at <= clock.now() - RETENTION.forms
    indexed = update(Application).where(old_condition, Application.client_index.is_not(None))
    session.execute(indexed.values(client_index=None))


def lock_by_token(session: Session, token: str) -> Application | None:
    query = select(Application).where(Application.token_digest == digest(token))
    return session.scalar(query.with_for_update().execution_options(populate_existing=True))
