"""The party's settings for joining: the fee, and whether new members need approval."""

from dataclasses import dataclass, replace
from typing import Annotated

from marshmallow import validate
from sqlalchemy import String
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.contracts.recipients import Fee
from infra.database import Base, upsert_all
from infra.validation.fields import Text
from infra.validation.schema import UNSET, from_attributes, provided_fields


class JoiningSettings(Base):
    """The party's settings for joining. The table's only row is created when they first change."""

    __tablename__ = "joining_settings"

    id: Mapped[int] = mapped_column(primary_key=True)
    needs_approval: Mapped[bool]
    fee_text: Mapped[str | None] = mapped_column(String(300))
    payment_url: Mapped[str | None] = mapped_column(String(500))


FeeText = Annotated[str | None, Text(max_length=300)]
PaymentUrl = Annotated[
    str | None,
    Text(max_length=500, metadata={"example": "https://party.example/pay"}),
    validate.URL(schemes={"https"}, error="Not an https:// address."),
]


@dataclass(frozen=True, kw_only=True)
class JoiningFee:
    """The joining form's text about the fee, and the URL at which new members pay."""

    fee_text: FeeText = None
    payment_url: PaymentUrl = None


@dataclass(frozen=True, kw_only=True)
class JoiningRule(JoiningFee):
    """The fee details, and whether applicants need a registrar's approval to become members."""

    needs_approval: bool


@dataclass(frozen=True, kw_only=True)
class JoiningRulePatch:
    """A partial update. Omitted fields are left unchanged."""

    fee_text: FeeText = UNSET
    payment_url: PaymentUrl = UNSET
    needs_approval: bool = UNSET


def get_rule(session: Session) -> JoiningRule:
    stored = session.get(JoiningSettings, 1)
    return from_attributes(JoiningRule, stored) if stored else JoiningRule(needs_approval=False)


def get_fee(session: Session) -> Fee:
    rule = get_rule(session)
    return Fee(fee_text=rule.fee_text or "", payment_link=rule.payment_url or "")


def change_rule(session: Session, request: JoiningRulePatch) -> JoiningRule:
    """Store the fields that the request has, and return the whole rule."""
    changes = provided_fields(request)
    rule = replace(get_rule(session), **changes)
    if changes:
        upsert_all(session, JoiningSettings, [{"id": 1, **vars(rule)}], overwrite=changes)
    return rule
