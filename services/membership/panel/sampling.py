"""Samples members randomly for a survey wave, in proportion to district size."""

import secrets
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from hashlib import blake2b
from uuid import UUID

from sqlalchemy import BigInteger, ForeignKey, exists, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.chunks import in_chunks
from infra.database import Base, insert_ignore
from infra.database.queries import get_row
from infra.errors import Conflict, invalid
from infra.organisation.apportion import apportion
from infra.organisation.tree import ROOT, Tree
from infra.security.cell_suppression import MIN_PANEL_ANSWERS
from services.membership.members.models import Member
from services.membership.panel.models import Drawn, Invitation, Tally, Wave
from services.membership.panel.schemas import InvitationsRequest
from services.membership.panel.use_cases import hash_token

MembersByDistrict = Mapping[str, Sequence[UUID]]
MemberTokens = list[tuple[UUID, str]]

MEMBERS_PER_PART = 500


class Draw(Base):
    """One random sample of members for a survey wave.

    `size` is the requested number of members. `invited` is the actual number, which is lower if too
    few members were available.
    """

    __tablename__ = "panel_draw"

    wave_id: Mapped[UUID] = mapped_column(ForeignKey("panel_wave.id"), primary_key=True)
    seed: Mapped[int] = mapped_column(BigInteger, primary_key=True, autoincrement=False)
    size: Mapped[int]
    invited: Mapped[int]


def invite_sample(
    session: Session, tree: Tree, wave_id: UUID, request: InvitationsRequest
) -> tuple[Draw, MemberTokens | None]:
    """Invite a random sample of the members not yet invited to the survey wave.

    Returns the `Draw` row and the (member id, token) pairs, sorted by member id.

    The tokens cannot be recovered later. A request that repeats an earlier seed therefore gets None
    in place of the pairs.
    """
    wave = get_row(session, Wave, wave_id, lock=True)
    earlier = session.get(Draw, (wave.id, request.seed))
    if earlier is not None:
        if earlier.size != request.size:
            raise Conflict("The seed was used before with another size. Use another seed.")
        return earlier, None
    _check(session, wave, request.size)
    members = draw_members(request.seed, request.size, _members_to_draw(session, tree, wave))
    tokens = _invite(session, wave, members)
    draw = Draw(wave_id=wave.id, **vars(request), invited=len(tokens))
    session.add(draw)
    return draw, tokens


def draw_members(seed: int, size: int, members: MembersByDistrict) -> MembersByDistrict:
    """Randomly select `size` members, or all members if there are fewer.

    The result is deterministic for a given seed and set of members.
    """
    counts = {district: len(ids) for district, ids in members.items()}
    sizes = apportion(min(size, sum(counts.values())), counts)
    key = str(seed).encode()

    def order(member_id: UUID) -> bytes:
        return blake2b(member_id.bytes, key=key, digest_size=16).digest()

    return {
        district: sorted(ids, key=order)[: sizes[district]] for district, ids in members.items()
    }


def _check(session: Session, wave: Wave, size: int) -> None:
    if wave.is_over(clock.today()):
        raise Conflict("The wave is over. Create a new one.")
    query = select(func.sum(Tally.invited)).where(Tally.wave_id == wave.id)
    if wave.sample is not None and (session.scalar(query) or 0) + size > wave.sample:
        raise invalid(
            "size",
            "With the earlier invitations, this exceeds the wave's `sample`. Invite fewer members.",
        )


def _members_to_draw(session: Session, tree: Tree, wave: Wave) -> MembersByDistrict:
    is_drawn = exists().where(Drawn.wave_id == wave.id, Drawn.member_id == Member.id)
    query = select(Member.id, Member.unit).where(Member.status == "member", ~is_drawn)
    by_district: dict[str, list[UUID]] = defaultdict(list)
    # Use the connection directly, because the session would convert all rows before returning the
    # first.
    for rows in in_chunks(session.connection().execute(query), MEMBERS_PER_PART):
        for member_id, unit in rows:
            district = tree.path(unit)[-2]
            by_district[district].append(member_id)
    return by_district


def _invite(session: Session, wave: Wave, members: MembersByDistrict) -> MemberTokens:
    tokens: MemberTokens = []
    invitations = []
    for district, ids in members.items():
        # If a district has few invitations, attribute its answers to the whole party. Otherwise the
        # district could identify a respondent.
        unit = district if len(ids) >= MIN_PANEL_ANSWERS else ROOT
        for member_id in ids:
            token = secrets.token_urlsafe(32)
            tokens.append((member_id, token))
            invitation = Invitation(token=hash_token(token), wave_id=wave.id, unit=unit, used=False)
            invitations.append(invitation)
    # Insert into each table in its own key order, so that row order cannot link a member to a
    # token.
    tokens.sort()
    for invited in in_chunks(tokens, MEMBERS_PER_PART):
        drawn = [Drawn(wave_id=wave.id, member_id=member_id) for member_id, _ in invited]
        insert_ignore(session, Drawn, drawn, "member_id")
    for part in in_chunks(sorted(invitations, key=lambda each: each.token), MEMBERS_PER_PART):
        insert_ignore(session, Invitation, part, "token")
    for unit, count in Counter(invitation.unit for invitation in invitations).items():
        tally = session.get(Tally, (wave.id, unit))
        if tally is None:
            tally = Tally(wave_id=wave.id, unit=unit, invited=0, answered=0, answers=[])
            session.add(tally)
        tally.invited += count
    return tokens
