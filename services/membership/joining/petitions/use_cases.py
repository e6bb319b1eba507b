"""Creates, changes and closes petitions. The caller must lock a petition before changing it."""

from datetime import date, timedelta
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.contracts.recipients import MAX_IDS
from infra.core.chunks import in_chunks
from infra.core.errors import Conflict, NotFound, invalid
from infra.database import Created
from infra.database.idempotent_create import create_one, digest
from infra.domain.pictures import delete_picture
from infra.domain.takedowns import REMOVED, check_not_removed, check_not_reserved
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import KINDS, Tree, check_open_unit
from infra.validation.schema import provided_fields
from services.membership.events import MailRequested
from services.membership.joining.petitions.models import (
    SIGNED_CONDITION,
    Petition,
    Signature,
    SignaturesCounted,
    StoredUpdate,
)
from services.membership.joining.petitions.schemas import PetitionPatch, PetitionRequest

MAX_DURATION = timedelta(days=365)
"""The longest time that a petition stays open, so that signers' details are eventually deleted."""

MAX_UPDATES = 20

WORDING = ("title", "text", "recipient")


def create_petition(session: Session, tree: Tree, request: PetitionRequest) -> Created[Petition]:
    today = clock.today()

    def check() -> None:
        check_open_unit(tree, request.unit, KINDS)
        check_not_reserved("title", request.title)
        _check_last_day(request.last_day, today)

    petition = Petition(
        **vars(request), revision=1, opened_on=today, is_closed_early=False, online=0, paper=0
    )
    petition.updates = []
    petition.digest = digest(request)
    return create_one(
        session, petition, check=check, is_replay=lambda stored: stored.is_replay(request)
    )


def _check_last_day(last_day: date, opened_on: date) -> None:
    latest = opened_on + MAX_DURATION
    if not clock.today() <= last_day <= latest:
        raise invalid("last_day", f"Use a day from today to {latest}.")


def change_petition(session: Session, tree: Tree, petition: Petition, patch: PetitionPatch) -> None:
    provided = provided_fields(patch).items()
    changes = {name: value for name, value in provided if value != getattr(petition, name)}
    if changes.keys() - {"paper"}:
        petition.check_open(tree)
    if "last_day" in changes:
        _check_last_day(patch.last_day, petition.opened_on)
    if reworded := [name for name in WORDING if name in changes]:
        if petition.online or petition.paper:  # The numbers of signatures of each kind.
            message = "People have signed this wording. Close the petition, and start a new one."
            raise Conflict("petition_signed", message, {name: [message] for name in reworded})
        check_not_reserved("title", patch.title)
        petition.revision += 1
        # Delete the unconfirmed forms, because their senders read the old wording.
        session.execute(delete(Signature).filter_by(petition_id=petition.id))
    if "paper" in changes:
        # Later corrections count for the same day and unit as the first number that was entered.
        petition.paper_on = petition.paper_on or clock.today()
        petition.paper_unit = petition.paper_unit or petition.unit
        change = patch.paper - petition.paper
        counted = SignaturesCounted(
            unit=petition.paper_unit, counted_on=petition.paper_on, change=change
        )
        outbox.append(session, counted)
        if not patch.paper and petition.paper_on == clock.today():  # The first number is undone.
            petition.paper_on = None
            petition.paper_unit = None
    for name, value in changes.items():
        setattr(petition, name, value)


def close_petition(petition: Petition) -> None:
    if petition.last_day >= clock.today():
        petition.last_day = clock.today()
        petition.is_closed_early = True


def take_down_petition(session: Session, petition: Petition, part: str) -> None:
    """Replace a text with REMOVED, for good. `part` is "all", "outcome" or an update's id."""
    if part == "all":
        close_petition(petition)
        petition.title = REMOVED
        petition.text = REMOVED
        petition.recipient = REMOVED
        petition.outcome = REMOVED
        petition.updates = []
        petition.digest = None  # It would confirm a guess at the removed text.
        delete_picture(session, petition.picture_owner)
    elif part == "outcome" and petition.outcome:
        petition.outcome = REMOVED
    elif _find_update(petition, part):
        _replace_update(petition, part, REMOVED)
    else:
        raise invalid("part", "The petition has no such text. Choose one that it has.")


def _find_update(petition: Petition, key: str) -> StoredUpdate | None:
    return next((update for update in petition.updates if update["id"] == key), None)


def _replace_update(petition: Petition, key: str, text: str) -> None:
    petition.updates = [
        {**update, "text": text} if update["id"] == key else update for update in petition.updates
    ]


def write_outcome(session: Session, tree: Tree, petition: Petition, outcome: str) -> None:
    """Publish a closed petition's outcome and have it mailed to the signers, once per petition."""
    if petition.outcome == outcome:
        return
    if petition.is_open(tree):
        raise Conflict("petition_open", "The petition is open. Close it first.")
    if petition.outcome is not None:
        raise Conflict("petition_outcome_sent", "The signers have already been told the outcome.")
    check_not_reserved("outcome", outcome)
    petition.outcome = outcome
    signatures = select(Signature.id).where(Signature.petition_id == petition.id, SIGNED_CONDITION)
    for ids in in_chunks(session.scalars(signatures).all(), MAX_IDS):
        outbox.append(session, MailRequested(kind="petition_outcome", to_ids=[*ids]))


def write_update(petition: Petition, update_id: UUID, text: str) -> None:
    """Add an update with today's date. If the id exists, only that update's text is replaced."""
    check_not_removed(petition.title)
    check_not_reserved("text", text)
    key = str(update_id)
    if stored := _find_update(petition, key):
        check_not_removed(stored["text"])
        _replace_update(petition, key, text)
        return
    if len(petition.updates) >= MAX_UPDATES:
        raise invalid("text", f"A petition has at most {MAX_UPDATES} updates. Remove an old one.")
    update = StoredUpdate(id=key, written_on=clock.today().isoformat(), text=text)
    petition.updates = [update, *petition.updates]


def delete_update(petition: Petition, update_id: UUID) -> None:
    """Remove one of the petition's updates, or raise NotFound."""
    stored = _find_update(petition, str(update_id))
    if stored is None:
        raise NotFound("The petition has no such update.")
    check_not_removed(stored["text"])
    petition.updates = [update for update in petition.updates if update != stored]
