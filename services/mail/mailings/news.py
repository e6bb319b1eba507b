"""The latest mailings to all members, as a member reads them on their own page."""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow import fields
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.formats.markdown import format_text
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes, not_none
from services.mail.messages.models import Message
from services.mail.texts.kinds import names_where

MAX_MAILINGS = 5
FILTERS = ("role", "interest", "competence", "member_ids")


@dataclass(frozen=True, kw_only=True)
class OwnMailing:
    """A mailing as a member sees it on their own page, with only the names of its attachments."""

    id: UUID
    unit_name: str
    subject: str
    html: Annotated[str, fields.String()]
    file_names: list[str]
    due_at: datetime


def list_news(session: Session, tree: Tree, units: Collection[str]) -> list[OwnMailing]:
    """Return the latest mailings that these units sent to all members, except stopped ones."""
    query = select(Message).where(
        Message.kind.in_(names_where(lambda kind: kind.is_news)),
        Message.unit.in_(units),
        Message.is_prepared,
        Message.stopped_at.is_(None),
        Message.audience["member_list"].as_string() == "all",
        *(Message.audience[name].as_string().is_(None) for name in FILTERS),
    )
    return [
        from_attributes(
            OwnMailing,
            mailing,
            unit_name=tree.check_known(mailing.unit or "").name,
            html=format_text(mailing.text or "").html,
            file_names=[file["name"] for file in mailing.files or ()],
            subject=not_none(mailing.subject),
        )
        for mailing in session.scalars(query.order_by(Message.due_at.desc()).limit(MAX_MAILINGS))
    ]
