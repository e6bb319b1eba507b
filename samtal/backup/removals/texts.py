"""Repeats the takedowns of texts and pictures, and the other ways to stop others from seeing one.

A takedown leaves the word "Removed" in the text's place, which is how it is found.
"""

from typing import Any
from uuid import UUID

from sqlalchemy import ColumnElement, delete, func, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.domain.organisation.units import load_tree
from infra.domain.pictures import Picture
from infra.domain.takedowns import REMOVED, REMOVED_TEXTS, is_removed
from infra.security.encryption import Cipher
from samtal.backup.removals.kind import Kind, Restored, cleared_column, deleted_rows
from services.campaign.activities.models import Activity
from services.campaign.activities.series import take_down_series
from services.campaign.activities.use_cases import cancel_activity
from services.campaign.annual_plans.templates import use_cases as templates
from services.campaign.annual_plans.templates.models import (
    Template,
    TemplateReview,
    TemplateVersion,
)
from services.campaign.consultations.models import Consultation
from services.campaign.proposals.models import Proposal
from services.campaign.proposals.takedown import take_down_consultation
from services.mail.mailings.use_cases import take_down_message
from services.mail.messages.models import Message
from services.mail.sending.stopping import stop_message
from services.membership.joining.petitions.models import Petition
from services.membership.joining.petitions.use_cases import take_down_petition
from services.membership.joining.public_pages import PageSettings
from services.membership.roles.nominees import Nomination

NAME = "texts taken down or deleted"

Parts = dict[str, list[str]]
"""The parts that have been taken down, as a `TakedownRequest` names them, by the record's id."""


def _removed_condition(text: InstrumentedAttribute[Any]) -> ColumnElement[bool]:
    return func.coalesce(text, "").in_(REMOVED_TEXTS)


def _read_activities(session: Session, _: Cipher) -> dict[str, bool]:
    """Return whether each activity that was taken down is cancelled."""
    query = select(Activity.id, Activity.status).where(_removed_condition(Activity.title))
    return {str(row.id): row.status == "cancelled" for row in session.execute(query)}


def _repeat_activities(restored: Restored, is_cancelled_by_id: dict[str, bool]) -> None:
    session = restored.session
    for activity_id, is_cancelled in is_cancelled_by_id.items():
        activity = session.get(Activity, UUID(activity_id))
        if activity is None:
            continue
        if not is_removed(activity.title):
            with restored.repeat_one():
                take_down_series(session, activity, [activity.unit])
        # A takedown cancels only coming dates, and this one may have passed since.
        if is_cancelled and activity.status == "planned":
            cancel_activity(session, activity, "other")


def _read_templates(session: Session, _: Cipher) -> dict[str, list[str]]:
    """Return the keys of the versions and reviews that were taken down, by the template's id."""
    keys: dict[str, list[str]] = {}
    versions = select(TemplateVersion.template_id, TemplateVersion.version)
    for template_id, version in session.execute(
        versions.where(_removed_condition(TemplateVersion.title))
    ):
        keys.setdefault(str(template_id), []).append(f"all {version}")
    reviews = select(TemplateReview.template_id, TemplateReview.version, TemplateReview.unit)
    for template_id, version, unit in session.execute(
        reviews.where(_removed_condition(TemplateReview.text))
    ):
        keys.setdefault(str(template_id), []).append(f"reviews {version} {unit}")
    return keys


def _repeat_templates(restored: Restored, keys_by_id: dict[str, list[str]]) -> None:
    session = restored.session
    already_removed = _read_templates(session, restored.cipher)
    for template_id, keys in keys_by_id.items():
        template = session.get(Template, UUID(template_id))
        parts = {key.split()[0] for key in set(keys) - set(already_removed.get(template_id, ()))}
        if template and parts:
            with restored.repeat_one():
                templates.take_down(session, template, "all" if "all" in parts else "reviews")


def _consultation_texts(consultation: Consultation) -> dict[str, str | None]:
    statements = {str(statement.id): statement.text for statement in consultation.statements}
    texts = [consultation.question, *consultation.options, *statements.values()]
    has_ended = consultation.closed_at or consultation.withdrawal_reason
    is_all_removed = has_ended and all(map(is_removed, texts))
    return {
        "all": REMOVED if is_all_removed else "not taken down",
        "question": consultation.question,
        "board_answer": consultation.answer_text,
        **statements,
    }


def _petition_texts(petition: Petition) -> dict[str, str | None]:
    updates = {update["id"]: update["text"] for update in petition.updates}
    return {"all": petition.title, "outcome": petition.outcome, **updates}


def _removed_parts(texts: dict[str, str | None]) -> list[str]:
    parts = [part for part, text in texts.items() if is_removed(text)]
    return ["all"] if "all" in parts else parts


def _shown_parts(texts: dict[str, str | None], parts: list[str]) -> list[str]:
    return [part for part in parts if texts.get(part) and not is_removed(texts[part])]


def _read_consultations(session: Session, _: Cipher) -> Parts:
    return {
        str(consultation.id): _removed_parts(_consultation_texts(consultation))
        for consultation in session.scalars(select(Consultation)).all()
    }


def _repeat_consultations(restored: Restored, removed: Parts) -> None:
    session = restored.session
    tree = load_tree(session)
    for consultation in session.scalars(select(Consultation)).all():
        parts = removed.get(str(consultation.id), [])
        for part in _shown_parts(_consultation_texts(consultation), parts):
            with restored.repeat_one():
                take_down_consultation(session, tree, restored.cipher, consultation, part)


def _read_proposals(session: Session, _: Cipher) -> list[str]:
    query = select(Proposal.id).where(_removed_condition(Proposal.text))
    return [str(proposal_id) for proposal_id in session.scalars(query)]


def _repeat_proposals(restored: Restored, removed_ids: list[str]) -> None:
    """Overwrite the proposals that were taken down with a statement that the backup lacks."""
    for proposal_id in removed_ids:
        proposal = restored.session.get(Proposal, UUID(proposal_id))
        if proposal and not is_removed(proposal.text):
            with restored.repeat_one():
                proposal.text = REMOVED


def _read_petitions(session: Session, _: Cipher) -> Parts:
    petitions = session.scalars(select(Petition))
    return {str(petition.id): _removed_parts(_petition_texts(petition)) for petition in petitions}


def _repeat_petitions(restored: Restored, removed: Parts) -> None:
    for petition in restored.session.scalars(select(Petition)).all():
        for part in _shown_parts(_petition_texts(petition), removed.get(str(petition.id), [])):
            with restored.repeat_one():
                take_down_petition(restored.session, petition, part)


def _read_petition_updates(session: Session, _: Cipher) -> list[str]:
    lists = session.scalars(select(Petition.updates))
    return [update["id"] for updates in lists for update in updates]


def _repeat_petition_updates(restored: Restored, remaining_ids: list[str]) -> None:
    remaining = set(remaining_ids)
    for petition in restored.session.scalars(select(Petition)).all():
        kept = [update for update in petition.updates if update["id"] in remaining]
        restored.outcome.repeated += len(petition.updates) - len(kept)
        petition.updates = kept


def _read_messages(session: Session, _: Cipher) -> list[str]:
    query = select(Message.id).where(_removed_condition(Message.subject))
    return [str(message_id) for message_id in session.scalars(query)]


def _repeat_messages(restored: Restored, removed_ids: list[str]) -> None:
    for message_id in removed_ids:
        message = restored.session.get(Message, UUID(message_id))
        if message and not is_removed(message.subject):
            with restored.repeat_one():
                take_down_message(restored.session, message)


def _read_stops(session: Session, _: Cipher) -> list[str]:
    """Return the stopped messages that had a time to be sent. A restore drops all others."""
    query = select(Message.id).where(Message.stopped_at.is_not(None), Message.send_at.is_not(None))
    return [str(message_id) for message_id in session.scalars(query.filter_by(paused_at=None))]


def _repeat_stops(restored: Restored, stopped_ids: list[str]) -> None:
    for message_id in stopped_ids:
        message = restored.session.get(Message, UUID(message_id))
        if message and (message.stopped_at is None or message.paused_at):
            with restored.repeat_one():
                stop_message(restored.session, message)


def _read_pictures(session: Session, _: Cipher) -> dict[str, str]:
    rows = session.execute(select(Picture.id, Picture.version))
    return {str(picture.id): picture.version for picture in rows}


def _repeat_pictures(restored: Restored, remaining_versions: dict[str, str]) -> None:
    """Delete the pictures that were removed, or replaced by another."""
    for picture_id, version in _read_pictures(restored.session, restored.cipher).items():
        if remaining_versions.get(picture_id) != version:
            with restored.repeat_one():
                restored.session.execute(delete(Picture).filter_by(id=UUID(picture_id)))


KINDS = (
    Kind("activities", NAME, "campaign", _read_activities, _repeat_activities),
    Kind("templates", NAME, "campaign", _read_templates, _repeat_templates),
    cleared_column(NAME, "campaign", Template.id, Template.shared_at, cleared=None),
    Kind("consultations", NAME, "campaign", _read_consultations, _repeat_consultations),
    Kind("proposal_texts", NAME, "campaign", _read_proposals, _repeat_proposals),
    deleted_rows(NAME, "campaign", Proposal.id),
    Kind("petitions", NAME, "membership", _read_petitions, _repeat_petitions),
    Kind(
        "petition_updates",
        NAME,
        "membership",
        _read_petition_updates,
        _repeat_petition_updates,
        goes_by_absence=True,
    ),
    deleted_rows(NAME, "membership", Nomination.id),
    cleared_column(NAME, "membership", PageSettings.unit, PageSettings.shows_members),
    Kind("messages", NAME, "mail", _read_messages, _repeat_messages),
    Kind("stopped_messages", "scheduled mailings stopped", "mail", _read_stops, _repeat_stops),
    *(
        Kind(
            f"{service}_pictures",
            "pictures removed",
            service,
            _read_pictures,
            _repeat_pictures,
            goes_by_absence=True,
        )
        for service in ("membership", "campaign")
    ),
)
