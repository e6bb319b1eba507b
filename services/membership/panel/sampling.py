"""Samples members randomly for a survey wave, in proportion to district size.

The request's `seed` only identifies a draw, so that a repeated request invites nobody twice. The
randomness comes from a secret that is never stored. A `Tally` row counts one district's invitations
and answers in the wave.
"""

import secrets
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from hashlib import blake2b
from uuid import UUID

from sqlalchemy import BigInteger, ForeignKey, exists, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.chunks import in_chunks
from infra.core.errors import Conflict, invalid
from infra.core.ids import new_id
from infra.database import Base, Created, insert_ignore
from infra.domain.cell_suppression import MIN_PANEL_ANSWERS
from infra.domain.organisation.apportion import apportion
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from services.membership.member_details.bounces import bounced_condition
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import select_merge_targets
from services.membership.panel.events import PanelSampleDrawn
from services.membership.panel.models import SampledMember, Tally, Wave
from services.membership.panel.schemas import InvitationsRequest

MembersByDistrict = Mapping[str, Sequence[UUID]]

MEMBERS_PER_PART = 500


class Draw(Base):
    """One random sample of members for a survey wave.

    `size` is the requested number of members. `invited` is the actual number, which is lower if too
    few members were available.
    """

    __tablename__ = "panel_draw"

    wave_id: Mapped[UUID] = mapped_column(ForeignKey("panel_wave.id"), primary_key=True)
    seed: Mapped[int] = mapped_column(BigInteger, primary_key=True, autoincrement=False)
    id: Mapped[UUID]
    size: Mapped[int]
    invited: Mapped[int]


def invite_sample(
    session: Session, tree: Tree, wave: Wave, request: InvitationsRequest
) -> Created[Draw]:
    """Invite a random sample of members to a survey wave (one run of the member survey).

    Only confirmed members with a working e-mail address are drawn, each once per wave. Repeating a
    seed returns the earlier draw. The wave's row must be locked.
    """
    earlier = session.get(Draw, (wave.id, request.seed))
    if earlier is not None:
        if earlier.size != request.size:
            raise Conflict(
                "seed_in_use", "The seed was used before with another size. Use another seed."
            )
        return Created(earlier, is_new=False)
    _check_may_invite(session, wave, request.size)
    # If the request's seed chose the members, the caller could search for one that picks Eva.
    secret = secrets.randbits(128)
    members = draw_members(secret, request.size, _members_to_draw(session, tree, wave))
    invited = sum(map(len, members.values()))
    draw = Draw(id=new_id(), wave_id=wave.id, **vars(request), invited=invited)
    session.add(draw)
    _store_sample(session, draw, members)
    outbox.append(session, PanelSampleDrawn(wave_id=wave.id, draw_id=draw.id))
    return Created(draw, is_new=True)


def draw_members(secret: int, size: int, members: MembersByDistrict) -> MembersByDistrict:
    """Randomly select `size` members, or all members if there are fewer.

    The result is deterministic for a given secret and set of members.
    """
    counts = {district: len(ids) for district, ids in members.items()}
    sizes = apportion(min(size, sum(counts.values())), counts)
    key = str(secret).encode()

    def order(member_id: UUID) -> bytes:
        return blake2b(member_id.bytes, key=key, digest_size=16).digest()

    return {
        district: sorted(ids, key=order)[: sizes[district]] for district, ids in members.items()
    }


def _check_may_invite(session: Session, wave: Wave, size: int) -> None:
    if wave.is_over(clock.today()):
        raise Conflict("wave_over", "The wave is over. Create a new one.")
    query = select(func.sum(Tally.invited)).where(Tally.wave_id == wave.id)
    max_invited = wave.sample
    if max_invited is not None and (session.scalar(query) or 0) + size > max_invited:
        raise invalid(
            "size",
            "With the earlier invitations, this exceeds the wave's `sample`. Invite fewer members.",
        )


def _members_to_draw(session: Session, tree: Tree, wave: Wave) -> MembersByDistrict:
    drawn_condition = exists().where(
        SampledMember.wave_id == wave.id, SampledMember.member_id == Member.id
    )
    # A member also counts as drawn if a duplicate was drawn, and was then merged into them.
    drawn_as_duplicate = select_merge_targets(drawn_condition)
    query = select(Member.id, Member.unit).where(
        Member.status == "member",
        Member.confirmed_at.is_not(None),
        ~drawn_condition,
        Member.id.not_in(drawn_as_duplicate),
        Member.email_index.is_not(None),
        ~bounced_condition(Member.id, Member.email_index),
    )
    by_district: dict[str, list[UUID]] = defaultdict(list)
    # Read in chunks, so that other requests can run in between. That needs the connection, because
    # the session would convert all rows before returning the first.
    for rows in in_chunks(session.connection().execute(query), MEMBERS_PER_PART):
        for member_id, unit in rows:
            # A path such as ("1280", "skane", "SE") ends with the district and the party.
            *_, district, _party = tree.path(unit)
            by_district[district].append(member_id)
    return by_district


def _store_sample(session: Session, draw: Draw, members: MembersByDistrict) -> None:
    drawn: list[SampledMember] = []
    for district, ids in members.items():
        # If a district has few invitations, attribute its answers to the whole party. Otherwise the
        # district could identify a respondent.
        unit = district if len(ids) >= MIN_PANEL_ANSWERS else ROOT
        common = {"wave_id": draw.wave_id, "draw_id": draw.id, "unit": unit}
        drawn += (SampledMember(member_id=member_id, **common) for member_id in ids)
    for part in in_chunks(drawn, MEMBERS_PER_PART):
        insert_ignore(session, SampledMember, part, returning="member_id")
    for unit, count in Counter(sampled_member.unit for sampled_member in drawn).items():
        tally = session.get(Tally, (draw.wave_id, unit))
        if tally is None:
            tally = Tally(wave_id=draw.wave_id, unit=unit, invited=0, answered=0, answers=[])
            session.add(tally)
        tally.invited += count
