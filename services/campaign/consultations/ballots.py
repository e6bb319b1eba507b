"""Stores who has answered a consultation, and each unit's encrypted answer counts.

Respondents and counts are not linked and have no timestamps, so that nobody can tell how a member
answered. Both are deleted when the consultation closes or is withdrawn.
"""

from collections.abc import Collection
from typing import TypedDict
from uuid import UUID

from cryptography.fernet import InvalidToken
from sqlalchemy import ForeignKey, LargeBinary, String, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore
from infra.errors import Conflict, Unavailable
from infra.security.encryption import Cipher
from services.campaign.consultations.models import Consultation
from services.campaign.known_members import with_merged_ids


class Respondent(Base):
    __tablename__ = "consultation_respondent"

    consultation_id: Mapped[UUID] = mapped_column(ForeignKey("consultation.id"), primary_key=True)
    member_id: Mapped[UUID] = mapped_column(primary_key=True)


class BallotSums(TypedDict):
    sums: list[str]


class BallotBox(Base):
    """One unit's answers to a consultation: their number, and the encrypted count per option."""

    __tablename__ = "consultation_ballot_box"

    consultation_id: Mapped[UUID] = mapped_column(ForeignKey("consultation.id"), primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    answers: Mapped[int]
    sums: Mapped[bytes] = mapped_column(LargeBinary)

    def read(self, cipher: Cipher) -> list[int]:
        try:
            return [int(each) for each in cipher.decrypt_as(BallotSums, self.sums)["sums"]]
        except InvalidToken:
            raise Unavailable(
                "No data key decrypts the consultation's sums. Add its key to SAMTAL_DATA_KEY."
            ) from None

    def write(self, cipher: Cipher, sums: list[int]) -> None:
        # With a fixed width, the length of the ciphertext says nothing about the sums.
        self.sums = cipher.encrypt_undated(BallotSums(sums=[f"{each:09}" for each in sums]))
        self.answers = sum(sums)


def add_respondent(session: Session, consultation_id: UUID, member_id: UUID) -> None:
    """Record that the member has answered the consultation. Raises Conflict if they already had."""
    row = Respondent(consultation_id=consultation_id, member_id=member_id)
    is_repeat = has_answered(session, consultation_id, member_id)
    if is_repeat or not insert_ignore(session, Respondent, [row], "member_id"):
        raise Conflict(
            "already_answered", "The member has already answered. The first answer counts."
        )


def add_ballot(
    session: Session, cipher: Cipher, consultation: Consultation, unit: str, option: int
) -> None:
    empty = BallotBox(consultation_id=consultation.id, unit=unit)
    empty.write(cipher, [0] * len(consultation.options))
    insert_ignore(session, BallotBox, [empty], "unit")
    box = session.get_one(BallotBox, (consultation.id, unit), with_for_update=True)
    sums = box.read(cipher)
    sums[option] += 1
    box.write(cipher, sums)
    session.flush()


def has_answered(session: Session, consultation_id: UUID, member_id: UUID) -> bool:
    """Whether the member has answered the consultation, perhaps under an id from before a merge."""
    query = select(Respondent.member_id).where(
        Respondent.consultation_id == consultation_id,
        Respondent.member_id.in_(with_merged_ids(session, [member_id])),
    )
    return session.scalar(query) is not None


def delete_ballots(session: Session, consultation_id: UUID) -> None:
    for model in (Respondent, BallotBox):
        session.execute(delete(model).where(model.consultation_id == consultation_id))


def erase_respondents(session: Session, member_ids: Collection[UUID]) -> None:
    session.execute(delete(Respondent).where(Respondent.member_id.in_(member_ids)))


def rotate_sums(session: Session, cipher: Cipher) -> int:
    """Re-encrypt the stored answer counts with the newest key. Return how many rows changed."""
    boxes = session.scalars(select(BallotBox).with_for_update())
    outdated = [box for box in boxes if not cipher.is_current(box.sums)]
    for box in outdated:
        box.write(cipher, box.read(cipher))
    return len(outdated)
