"""Registers new members, singly or in batches.

A replayed request returns the stored member.
"""

from collections.abc import Collection, Sequence
from datetime import timedelta
from typing import Literal, NamedTuple
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock, context
from infra.database import insert_ignore
from infra.database.idempotent_create import Outcome, create_all
from infra.database.queries import rows_by_id
from infra.errors import Problem, invalid
from infra.events import outbox
from infra.ids import new_id
from infra.organisation.tree import Tree, check_open_unit
from infra.validation.date_checks import check_not_before, check_not_future
from infra.validation.schema import from_attributes
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.use_cases import (
    claim_prospect,
    lock_prospects,
    mark_joined,
)
from services.membership.member_record.events import MemberJoined
from services.membership.member_record.formats import birth_date_of
from services.membership.member_record.identities import (
    Duplicate,
    Erased,
    ErasedPeople,
    Matches,
    caller_unit,
    identifying_indexes,
    identity_indexes_of,
    index_names,
    lock_identities,
)
from services.membership.member_record.member import (
    HOME_KINDS,
    UPDATABLE_COLUMNS,
    Member,
    MemberRequest,
    check_personal_dates,
    personal_part,
)
from services.membership.member_record.permissions import Reaches, reaches_all
from services.membership.member_record.vault import Vault
from services.membership.member_record.vocabulary import check_known_words, known_words
from services.membership.posts.holders import SharedAddress, holders_addresses

JOINING = "Registering a member"
"""The purpose for the access log when a registration matches an existing member."""


RECENT_DAYS = 30
"""The maximum age of a join date, in days, for callers without `membership:write`."""


Way = Literal["registration", "import", "preview", "application"]
"""A preview is an import that the caller rolls back. It must not reveal a protected identity.

Anybody can put a stranger's name and phone into an application, so those identify nobody.
"""


class Join(NamedTuple):
    """A registration request, with the new member's id and a hash of the request."""

    id: UUID
    request: MemberRequest
    digest: bytes


def join(
    session: Session,
    tree: Tree,
    request: MemberRequest,
    vault: Vault,
    reaches: Reaches = reaches_all,
) -> tuple[Member, bool]:
    """Register a member. Return (member, created).

    `created` is False for a replayed request. Raises Duplicate if the person matches a current or
    former member who is visible to the caller.
    """
    return join_all(session, tree, [request], vault, reaches)[0].result()


def join_all(
    session: Session,
    tree: Tree,
    requests: Sequence[MemberRequest],
    vault: Vault,
    reaches: Reaches = reaches_all,
    way: Way = "registration",
) -> list[Outcome[Member]]:
    """Register a batch of members in order, with one outcome per request.

    If a request names a prospect, the caller needs access to that prospect's unit. A request
    without an id counts as a replay if all its fields match an earlier request.
    """
    lock_identities(session)
    words = known_words(session, requests)
    prospects = lock_prospects(session, {request.prospect_id for request in requests}, reaches)

    def check(join: Join) -> None:
        _check(tree, join.request)
        check_known_words(words, join.request)
        # Other services know people by id alone, so the member would get the prospect's history.
        if join.id in prospect_ids and join.id != join.request.prospect_id:
            raise invalid("id", "This id is in use. Send a new one.")
        claim_prospect(prospects, join.request.prospect_id, join.id)

    joins, known = _assign_ids(session, requests, vault, way)
    prospect_ids = ids_of_prospects_alone(session, [each.id for each in requests if each.id])
    return create_all(
        joins,
        check=check,
        # Skip members who are already stored, because encrypting their data would slow down a
        # repeated import.
        insert=lambda valid: _insert(
            session, tree, [j for j in valid if j.id not in known], vault, way
        ),
        stored=lambda ids: known | rows_by_id(session, Member, ids - known.keys()),
        is_replay=lambda member, join: member.digest == join.digest,
    )


def check_recent_join(request: MemberRequest) -> None:
    """Raise Invalid if the join date is over RECENT_DAYS ago or `left_on` is set.

    This check is for callers without the scope `membership:write`.
    """
    remedy = "or use a token with the scope `membership:write`."
    if request.left_on is not None:
        raise invalid("left_on", f"Leave out `left_on` and `reason`, {remedy}")
    if request.joined_on < clock.today() - timedelta(days=RECENT_DAYS):
        raise invalid("joined_on", f"Use one of the last {RECENT_DAYS} days, {remedy}")


def _check(tree: Tree, request: MemberRequest) -> None:
    joined_on = request.joined_on
    check_not_future("joined_on", joined_on)
    check_personal_dates(request)
    born = birth_date_of(request.birth_date, request.personal_number)
    if born is not None:
        check_not_before("joined_on", joined_on, born, "the member was born")
    check_not_before("paid_until", request.paid_until, joined_on, "the member joined")
    check_not_future("left_on", request.left_on)
    check_not_before("left_on", request.left_on, joined_on, "the member joined")
    check_open_unit(tree, request.unit, HOME_KINDS)


def _assign_ids(
    session: Session, requests: Sequence[MemberRequest], vault: Vault, way: Way
) -> tuple[list[Join], dict[UUID, Member]]:
    """Choose a member id for each request.

    Returns one `Join` per request, and a dict of the members already stored under the derived ids.

    A request without an id gets one derived from a hash of the whole request. A replay therefore
    gets the same id. A random id is used instead if the request does not identify the person, or if
    the derived id belongs to an erased member.
    """
    digests = [_digest(vault, request) for request in requests]
    derived_ids = {
        digest: UUID(bytes=vault.index("member.id", digest.hex())[:16], version=4)
        for digest, request in zip(digests, requests, strict=True)
        if request.id is None and _identifies_person(request)
    }
    known = rows_by_id(session, Member, derived_ids.values())
    ids = {
        digest: each
        for digest, each in derived_ids.items()
        if each not in known or (known[each].digest == digest and not _is_secret(known[each], way))
    }
    joins = [
        Join(request.id or ids.get(digest) or new_id(), request, digest)
        for request, digest in zip(requests, digests, strict=True)
    ]
    return joins, known


def _is_secret(member: Member, way: Way) -> bool:
    return way == "preview" and member.is_hidden


def _identifies_person(request: MemberRequest) -> bool:
    """Return whether the request has a field that identifies the person.

    Name and join date are not enough, because two people can share both.
    """
    return any((request.personal_number, request.member_number, request.email, request.phone))


def _digest(vault: Vault, request: MemberRequest) -> bytes:
    """Hash every field of the request except `id`."""
    values = vars(request) | personal_part(request)
    del values["id"]
    return vault.digest("join", values)


def _insert(
    session: Session, tree: Tree, joins: list[Join], vault: Vault, way: Way
) -> dict[UUID, Member | Problem]:
    members = [_new_member(join, vault, way) for join in joins]
    if way == "application":
        for member in members:
            member.name_phone_mark = None
    refused = _refuse_known_people(session, tree, members, way)
    new = insert_ignore(session, Member, [each for each in members if each.id not in refused])
    created = [member for member in members if member.id in new]
    if way != "preview":
        names = {join.id: join.request.name for join in joins if join.id in new}
        index_names(session, vault, names)
        mark_joined(session, [member.id for member in created if member.prospect_id])
        # Former members imported from another register are never counted, so they get no event.
        outbox.append(session, *(_joined(each, way) for each in created if each.status == "member"))
    return {**refused, **{member.id: member for member in created}}


def _refuse_known_people(
    session: Session, tree: Tree, members: list[Member], way: Way
) -> dict[UUID, Problem]:
    """Return an error, by member id, for each person who cannot be registered.

    A person is refused if they are already registered, were erased, appear earlier in the batch, or
    have a post holder's address. The caller treats members whose id is already in the database as
    replays or conflicts.
    """
    people = [identifying_indexes(member) for member in members]
    matches, erased = Matches(session, people), ErasedPeople(session, people)
    ids = [member.id for member in members]
    existing_ids = set(session.scalars(select(Member.id).where(Member.id.in_(ids))))
    holder_marks = holders_addresses(session, tree, members)
    refused: dict[UUID, Problem] = {}
    for member, indexes in zip(members, people, strict=True):
        if member.id in existing_ids:
            continue
        if blocking := matches.blocking(tree, member.unit, indexes, is_import=way == "import"):
            refused[member.id] = Duplicate(blocking)
        elif erased.includes(tree, member, member.joined_on, is_import=way == "import"):
            refused[member.id] = Erased()
        elif member.email_mark in holder_marks and member.status == "member":
            refused[member.id] = SharedAddress()
        else:
            matches.add(member)
    return refused


def _new_member(join: Join, vault: Vault, way: Way) -> Member:
    request, personal = join.request, personal_part(join.request)
    return Member(
        id=join.id,
        unit=request.unit,
        joined_unit=request.unit,
        joined_on=request.joined_on,
        source=request.source,
        prospect_id=request.prospect_id,
        identified_by=caller_unit(),
        registered_by=context.current().caller,
        status="member" if request.left_on is None else "left",
        left_on=request.left_on,
        leave_reason=request.reason,
        unpublished_until=request.left_on,
        imported_on=clock.today() if way == "import" else None,
        personal=vault.encrypt(personal),
        digest=join.digest,
        **{name: getattr(request, name) for name in UPDATABLE_COLUMNS},
        **identity_indexes_of(vault, personal),
    )


def _joined(member: Member, way: Way) -> MemberJoined:
    was_prospect = True if member.prospect_id else None
    return from_attributes(
        MemberJoined,
        member,
        member_id=member.id,
        rejoined=False,
        was_prospect=was_prospect,
        imported=True if way == "import" else None,
    )


def ids_of_prospects_alone(session: Session, ids: Collection[UUID]) -> set[UUID]:
    """Return those of the ids that a prospect has, and no member."""
    if not ids:
        return set()
    is_member = select(Member.id).where(Member.id == Prospect.id).exists()
    return set(session.scalars(select(Prospect.id).where(Prospect.id.in_(ids), ~is_member)))
