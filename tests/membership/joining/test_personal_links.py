"""Who counts as the recruiter of a person who follows a member's link."""

from typing import Any
from uuid import UUID

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from services.membership.joining.personal_links import (
    find_recruiter,
    get_link,
    recruiter_of,
    register_confirmed_prospect,
)
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import describe_member
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.privacy.erasure import erase_member
from services.membership.privacy.export import export_member, export_prospect
from services.membership.register.merging.merges import merge_members
from tests.membership.joining.applicants import (
    ASA,
    Form,
    leave,
    register,
    require_approval,
    show_interest,
)

pytestmark = pytest.mark.slow


class Friend:
    """A member who shares their link."""

    def __init__(self, session: Session, vault: Vault, name: str) -> None:
        self.member = register(session, vault, name=name, email=f"{name}@example.se", phone=None)
        self.id = str(self.member.id)
        self.token = get_link(vault, self.member.id).token
        self.vault = vault


@pytest.fixture
def maja(session: Session, vault: Vault) -> Friend:
    return Friend(session, vault, "Maja")


@pytest.fixture
def omar(session: Session, vault: Vault) -> Friend:
    return Friend(session, vault, "Omar")


def join(session: Session, vault: Vault, **changes: Any) -> Member:
    form = Form(session, vault, **changes)
    assert form.confirm() == "joined"
    return session.get_one(Member, form.row.id)


def erase(session: Session, friend: Friend) -> None:
    leave(session, friend.member.id)
    erase_member(session, friend.vault, friend.member, lambda _: True)


def test_joining_by_link_credits_the_member(session: Session, vault: Vault, maja: Friend) -> None:
    joined = join(session, vault, via=maja.token)
    assert joined.source == "recruiter"
    assert joined.invited_by == maja.id


@pytest.mark.parametrize("via", [None, "å", "x", "A" * 48, "A" * 64])
def test_unknown_token_is_ignored(session: Session, vault: Vault, via: str | None) -> None:
    joined = join(session, vault, via=via)
    assert joined.source == "digital"
    assert joined.invited_by is None


def test_prospect_keeps_the_first_recruiter(
    session: Session, vault: Vault, maja: Friend, omar: Friend
) -> None:
    show_interest(session, vault, via=maja.token)
    show_interest(session, vault, via=omar.token)
    leave(session, maja.member.id)
    joined = join(session, vault, via=omar.token)
    assert joined.source == "recruiter"
    assert joined.invited_by == maja.id


@pytest.mark.parametrize("changes", [{}, {"name": "Åsa Annan"}, {"unit": "1280"}])
def test_stranger_cannot_claim_a_known_prospect(
    session: Session, vault: Vault, omar: Friend, changes: dict[str, str]
) -> None:
    show_interest(session, vault)
    show_interest(session, vault, via=omar.token, **changes)
    joined = join(session, vault)
    assert joined.source == "digital"
    assert joined.invited_by is None


def test_stranger_cannot_claim_a_member(session: Session, vault: Vault, omar: Friend) -> None:
    member = register(session, vault, recruited_by=None)
    show_interest(session, vault, via=omar.token)
    assert Form(session, vault, via=omar.token).confirm() == "joined"
    assert member.invited_by is None


def test_former_member_rejoins_as_a_recruit(session: Session, vault: Vault, maja: Friend) -> None:
    member = register(session, vault, recruited_by=None)
    leave(session, member.id)
    form = Form(session, vault, via=maja.token)
    form.confirm()
    form.approve()
    assert member.status == "member"
    assert member.source == "recruiter"
    assert member.invited_by == maja.id


def test_officer_registers_prospect_with_their_recruiter(
    session: Session, vault: Vault, maja: Friend
) -> None:
    show_interest(session, vault, via=maja.token)
    prospect_id = session.scalars(select(Prospect.id)).one()
    member = register(session, vault, prospect_id=prospect_id, recruited_by=None)
    assert member.invited_by == maja.id


def test_confirmed_address_reuses_prospect_and_keeps_recruiter(
    session: Session, vault: Vault, maja: Friend, omar: Friend
) -> None:
    show_interest(session, vault)
    person = {"unit": "1281", "name": ASA["name"], "email": ASA["email"]}
    for friend in (maja, omar):
        register_confirmed_prospect(session, lock_tree(session), vault, **person, via=friend.token)
    assert session.scalars(select(Prospect.invited_by)).all() == [maja.id]


def test_link_follows_merge_and_ends_with_membership(
    session: Session, vault: Vault, maja: Friend, omar: Friend
) -> None:
    merge_members(session, vault, maja.member.id, omar.member.id, lambda _: None)
    assert find_recruiter(session, vault, maja.token) == omar.id
    leave(session, omar.member.id)
    assert [find_recruiter(session, vault, friend.token) for friend in (maja, omar)] == [None, None]


def test_erased_recruiter_leaves_prospects_and_applications(
    session: Session, vault: Vault, maja: Friend
) -> None:
    require_approval(session)
    show_interest(session, vault, via=maja.token)
    form = Form(session, vault, via=maja.token)
    form.confirm()
    erase(session, maja)
    form.approve()
    assert session.get_one(Member, form.row.id).invited_by is None


def test_link_reveals_neither_owner_nor_follower(
    session: Session, vault: Vault, maja: Friend
) -> None:
    def export_of_maja() -> object:
        return export_member(session, vault, maja.member.id, is_own=True)

    before = export_of_maja()
    show_interest(session, vault, via=maja.token)
    prospect = session.scalars(select(Prospect)).one()
    assert maja.id not in str(export_prospect(session, vault, prospect))
    assert export_of_maja() == before
    form = Form(session, vault)
    form.confirm()
    recruit = session.get_one(Member, form.row.id)
    assert recruiter_of(session, recruit) == maja.member.id
    assert maja.id not in str(describe_member(recruit))
    assert maja.id not in str(export_member(session, vault, recruit.id))
    assert export_of_maja() == before


def test_later_signature_in_another_unit_gives_the_recruiter(
    session: Session, vault: Vault, maja: Friend
) -> None:
    show_interest(session, vault)
    person = {"unit": "skane", "name": ASA["name"], "email": ASA["email"]}
    register_confirmed_prospect(session, lock_tree(session), vault, **person, via=maja.token)
    joined = join(session, vault)
    assert joined.source == "digital"
    assert joined.invited_by == maja.id


def test_former_member_rejoins_later_with_the_new_recruiter(
    session: Session, vault: Vault, maja: Friend, omar: Friend
) -> None:
    member = register(session, vault, recruited_by=UUID(omar.id))
    leave(session, member.id)
    show_interest(session, vault, via=maja.token)
    form = Form(session, vault)
    form.confirm()
    form.approve()
    assert member.source == "recruiter"
    assert recruiter_of(session, member) == maja.member.id
