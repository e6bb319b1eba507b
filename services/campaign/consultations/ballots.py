"""Stores who has answered a consultation, and the encrypted sums of the answers.

Respondents and sums are not linked and have no timestamps, so that nobody can tell how a member
answered. Both are deleted when the consultation closes or is withdrawn.

A consultation with options has one count for each option, such as [3, 2]. A consultation with
statements has a `Sums` object instead, from which opinion groups can be found.
"""

from base64 import b64decode, b64encode
from collections.abc import Collection, Sequence
from typing import TypedDict
from uuid import UUID

from cryptography.fernet import InvalidToken
from sqlalchemy import ForeignKey, LargeBinary, bindparam, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict, Unavailable, invalid
from infra.database import Base, insert_ignore
from infra.security.encryption import Cipher
from services.campaign.consultations.models import MIN_ANSWERS, Consultation, Statement
from services.campaign.consultations.opinion_groups import AGREE, DISAGREE, PASS, Sums
from services.campaign.consultations.schemas import StatementAnswer
from services.campaign.member_merges import with_merged_ids

VALUES = {"agree": AGREE, "disagree": DISAGREE, "pass": PASS}


class Respondent(Base):
    __tablename__ = "consultation_respondent"

    consultation_id: Mapped[UUID] = mapped_column(ForeignKey("consultation.id"), primary_key=True)
    member_id: Mapped[UUID] = mapped_column(primary_key=True)


class BallotSums(TypedDict):
    """The decrypted content of a ballot box.

    For options, it is the counts, padded to a fixed length: ["000000003", "000000002"]. For
    statements, it is a single string, which is the `Sums` object in base64.
    """

    sums: list[str]


class BallotBox(Base):
    """A consultation's answers: their number, and their encrypted sums.

    The length of `sums` never changes, so it reveals nothing.
    """

    __tablename__ = "consultation_ballot_box"

    consultation_id: Mapped[UUID] = mapped_column(ForeignKey("consultation.id"), primary_key=True)
    answers: Mapped[int]
    sums: Mapped[bytes] = mapped_column(LargeBinary)

    def read_option_counts(self, cipher: Cipher) -> list[int]:
        return [int(digits) for digits in self.decrypt(cipher)]

    def write_option_counts(self, cipher: Cipher, counts: list[int]) -> None:
        self.encrypt(cipher, [f"{count:09}" for count in counts])
        self.answers = sum(counts)

    def read_statements(self, cipher: Cipher, statement_count: int) -> Sums:
        [encoded] = self.decrypt(cipher)
        return Sums(statement_count, b64decode(encoded))

    def write_statements(self, cipher: Cipher, sums: Sums) -> None:
        self.encrypt(cipher, [b64encode(sums.to_bytes()).decode()])
        self.answers = sums.total().people

    def decrypt(self, cipher: Cipher) -> list[str]:
        try:
            return cipher.decrypt_as(BallotSums, self.sums)["sums"]
        except InvalidToken:
            raise Unavailable(
                "No data key decrypts the consultation's sums. Add its key to SAMTAL_DATA_KEY."
            ) from None

    def encrypt(self, cipher: Cipher, sums: list[str]) -> None:
        self.sums = cipher.encrypt_undated(BallotSums(sums=sums))


# These are built once, because every ballot runs them.
STATEMENT_IDS = (
    select(Statement.id).filter_by(consultation_id=bindparam("id")).order_by(Statement.position)
)
LOCKED_BOX = (
    select(BallotBox)
    .filter_by(consultation_id=bindparam("id"))
    .with_for_update()
    .execution_options(populate_existing=True)
)


def add_respondent(session: Session, consultation_id: UUID, member_id: UUID) -> None:
    """Record that the member has answered the consultation. Raises Conflict if they already had."""
    row = {"consultation_id": consultation_id, "member_id": member_id}
    # The insert finds an earlier answer under the same id, but not one from before a merge.
    has_merged_records = len(with_merged_ids(session, [member_id])) > 1
    is_repeat = has_merged_records and has_answered(session, consultation_id, member_id)
    if is_repeat or not insert_ignore(session, Respondent, [row], returning="member_id"):
        raise Conflict(
            "already_answered", "The member has already answered. The first answer counts."
        )


def validate_ballot(
    session: Session, consultation_id: UUID, answers: Sequence[StatementAnswer]
) -> list[int | None]:
    """Return a ballot's value for each statement, with None for those that it does not answer.

    Raises Invalid if a statement is unknown or repeated, or if too few are answered.
    """
    statement_ids = session.scalars(STATEMENT_IDS, {"id": consultation_id}).all()
    values = {answer.statement_id: VALUES[answer.answer] for answer in answers}
    if len(values) < len(answers):
        raise invalid("ballot", "A statement is repeated. Answer each statement once.")
    if values.keys() - set(statement_ids):
        raise invalid("ballot", "A statement is unknown. Answer only those of this consultation.")
    needed = min(MIN_ANSWERS, len(statement_ids))
    if len(values) < needed:
        raise invalid("ballot", f"Answer at least {needed} statements.")
    return [values.get(statement_id) for statement_id in statement_ids]


def statement_sums(session: Session, cipher: Cipher, consultation: Consultation) -> Sums:
    """Return the sums of a consultation with statements. They are empty if nobody has answered."""
    box = session.get(BallotBox, consultation.id)
    size = len(consultation.statements)
    return box.read_statements(cipher, size) if box else Sums(size)


def lock_box(session: Session, consultation: Consultation) -> BallotBox:
    """Lock and return the ballot box, which is created for the first answer.

    A box whose `answers` is 0 has nothing to decrypt. The caller then starts from empty sums, and
    must write them to the box before the commit.
    """
    key = {"id": consultation.id}
    box = session.scalar(LOCKED_BOX, key)
    if box is not None:
        return box
    empty = BallotBox(consultation_id=consultation.id, answers=0, sums=b"")
    insert_ignore(session, BallotBox, [empty], returning="consultation_id")
    return session.scalars(LOCKED_BOX, key).one()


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
    """Re-encrypt the stored sums with the newest key. Return how many rows changed."""
    boxes = session.scalars(select(BallotBox).with_for_update())
    outdated = [box for box in boxes if not cipher.is_current(box.sums)]
    for box in outdated:
        box.encrypt(cipher, box.decrypt(cipher))
    return len(outdated)
