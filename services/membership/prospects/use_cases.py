from datetime import UTC, date

from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one
from infra.events import outbox
from infra.organisation.tree import Tree
from infra.validation.date_checks import check_not_future
from infra.validation.schema import from_attributes
from services.membership.members.personal_details import union_data
from services.membership.personal_data.name_index import replace_prospect_name
from services.membership.personal_data.vault import Vault
from services.membership.prospects.events import ProspectRegistered
from services.membership.prospects.models import PUBLIC_FIELDS, Prospect
from services.membership.prospects.same_person import find_same_person, renew_registration
from services.membership.prospects.schemas import ProspectRequest
from services.membership.vocabulary.use_cases import check_words


def register_prospect(
    session: Session,
    tree: Tree,
    request: ProspectRequest,
    vault: Vault,
    wish: str | None = None,
    *,
    match: bool = True,
) -> tuple[Prospect, bool]:
    """Register a prospect. Returns (prospect, created).

    If `match` is true and the unit has an open prospect for the same person, that prospect is
    reused.

    The `wish` argument is given only for requests from the public form. These requests never reuse
    a prospect, because anyone can enter another person's phone number in the form.
    """
    requested = _new_prospect(request, vault)
    requested.wish = wish
    if match and wish is None and session.get(Prospect, request.id) is None:
        same_person = find_same_person(session, vault, requested)
        if same_person is not None:
            _check(session, tree, request)
            renew_registration(vault, same_person, requested)
            if request.name is not None:
                replace_prospect_name(session, vault, same_person.id, request.name)
            return same_person, False
    prospect, new = create_one(
        session,
        requested,
        check=lambda: _check(session, tree, request),
        is_replay=lambda stored: stored.digest == requested.digest,
    )
    if new:
        if request.name is not None:
            replace_prospect_name(session, vault, prospect.id, request.name)
        event = from_attributes(ProspectRegistered, prospect, prospect_id=prospect.id)
        outbox.append(session, event)
    return prospect, new


def _check(session: Session, tree: Tree, request: ProspectRequest) -> None:
    check_words(session, request)
    registered_on = clock.day_of(request.consent_at)
    check_not_future("consent_at", registered_on)
    if request.union is not None:
        check_not_future("union.consent_at", clock.day_of(request.union.consent_at))
    if request.birth_year is not None:
        check_not_future("birth_year.consent_at", clock.day_of(request.birth_year.consent_at))
        check_not_future("birth_year.year", date(request.birth_year.year, 1, 1))
    tree.check_active_on(request.unit, registered_on)


def _new_prospect(request: ProspectRequest, vault: Vault) -> Prospect:
    registered_on = clock.day_of(request.consent_at)
    public = {name: getattr(request, name) for name in PUBLIC_FIELDS}
    personal = _personal_part(request)
    consent_at = clock.rfc3339(request.consent_at)
    return Prospect(
        id=request.id,
        **public,
        status="registered",
        registered_on=registered_on,
        heard_on=registered_on,
        consent_at=request.consent_at.astimezone(UTC),
        asks=0,
        personal=vault.encrypt(personal),
        digest=vault.digest("prospect", {**public, "consent_at": consent_at, **personal}),
        email_mark=request.email and vault.index("email", request.email.casefold()),
        phone_mark=request.phone and vault.index("phone", request.phone),
    )


def _personal_part(request: ProspectRequest) -> dict[str, object]:
    """Return the request fields that are stored encrypted, as a JSON-serialisable dict."""
    birth_year = request.birth_year
    return {
        "name": request.name,
        "email": request.email,
        "phone": request.phone,
        "union": request.union and union_data(request.union),
        "birth_year": birth_year
        and {"year": birth_year.year, "consent_at": clock.rfc3339(birth_year.consent_at)},
    }
