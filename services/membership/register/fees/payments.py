"""Records a member's payment or exemption, and reinstates a former member who pays after all."""

from dataclasses import dataclass

from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.domain.revisions import Revised
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.membership.member_details.audit_log import record
from services.membership.member_details.confirmation import confirm_member
from services.membership.member_details.member import NOTHING_PAID, Member
from services.membership.member_details.merged_records import remaining_record
from services.membership.member_details.revisions import guard_revision, revision_of
from services.membership.member_details.schemas import RevisedMemberPatch
from services.membership.member_details.vault import Vault
from services.membership.register.departure_undo import void_departure
from services.membership.register.fee_system.changes import note_update
from services.membership.register.fees.fee_lists import Fee, FoundFee
from services.membership.register.merging.payments import record_retired_payment
from services.membership.register.notices import with_notice
from services.membership.register.updates import update_member


@dataclass(frozen=True, kw_only=True)
class FeeRequest(Fee, Revised):
    """A payment. With `revision` it is a correction, which can also lower or remove the fee."""


@dataclass(frozen=True, kw_only=True)
class ReinstateRequest(Revised):
    """A request to continue a membership that was ended as unpaid, and has been paid for since."""


@dataclass(frozen=True, kw_only=True)
class Exemption:
    is_fee_exempt: bool


@dataclass(frozen=True, kw_only=True)
class RecordedFee(FoundFee):
    awaits_reinstatement: bool
    """Whether the membership was ended as unpaid, although a payment now covers today."""


def set_exemption(session: Session, member: Member, exemption: Exemption) -> None:
    if member.status != "member":
        raise Conflict("not_current_member", "Only a current member can be exempt from the fee.")
    member.check_no_code_name()
    with with_notice(session, member):
        member.is_fee_exempt = exemption.is_fee_exempt


def set_fee(session: Session, vault: Vault, member: Member, fee: FeeRequest) -> RecordedFee:
    """Record a fee payment, which also confirms a member who joined online. Lock them first.

    A merged duplicate's payment goes to the remaining record, which the result then describes.
    """
    payer = remaining_record(session, member, lock=True)
    if not payer.may_pay and not _takes_back_former_members_fee(member, fee):
        raise Conflict(
            "not_current_member",
            "The membership has ended, so the payment was not stored. Refund it, or let the person "
            "join again first.",
        )
    was_confirmed = payer.confirmed_at is not None
    if payer is member:
        with guard_revision(member, fee.revision):
            update_member(session, member, RevisedMemberPatch(**vars(fee)), vault)
    else:
        _pay_through_duplicate(session, vault, member, payer, fee)
    is_confirmed_by_payment = payer.confirmed_at is not None and not was_confirmed
    if is_confirmed_by_payment:
        record(session, "member_confirmed", payer.unit, [payer.id])
    return from_attributes(RecordedFee, payer, revision=revision_of(payer))


def _takes_back_former_members_fee(member: Member, fee: FeeRequest) -> bool:
    """Whether the request is a correction that does not raise the fee, such as after a refund."""
    is_raised = (fee.paid_until or NOTHING_PAID) > (member.paid_until or NOTHING_PAID)
    return member.status == "left" and bool(fee.revision) and not is_raised


def _pay_through_duplicate(
    session: Session, vault: Vault, duplicate: Member, payer: Member, fee: FeeRequest
) -> None:
    """Credit `payer` with a payment under a merged duplicate's id. Refuse a correction."""
    if fee.revision or not fee.paid_until:  # The request corrects or removes the fee.
        raise Conflict(
            "member_erased_or_merged",
            "The member has been merged. To correct the fee, search for the member number, "
            "and use the id of the record that remains.",
        )
    payer.check_no_code_name()
    with note_update(session, vault, payer):  # The fee system is told of the payer's new fee.
        record_retired_payment(session, vault, duplicate, payer, fee.paid_until)


def reinstate(session: Session, tree: Tree, member: Member) -> None:
    """Void the departure of a locked member who has paid after all. A repeat changes nothing."""
    if member.status == "member":
        return
    left_on = member.left_on
    if left_on is None or not member.awaits_reinstatement:
        raise Conflict(
            "not_awaiting_reinstatement",
            "The membership must have ended as unpaid, and a payment must cover today. "
            "Record the payment, or ask the person to join again.",
        )
    void_departure(session, tree, member, left_on, require_access=lambda _: None)
    if confirm_member(session, member):
        record(session, "member_confirmed", member.unit, [member.id])
