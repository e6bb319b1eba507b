"""The two kinds of consultation, which differ in how answers are validated, summed and counted."""

from dataclasses import dataclass
from uuid import UUID

import orjson
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.domain.cell_suppression import MIN_PEOPLE
from infra.security.encryption import Cipher
from services.campaign.consultations.ballots import (
    BallotBox,
    add_respondent,
    lock_box,
    statement_sums,
    validate_ballot,
)
from services.campaign.consultations.common_ground import summarise
from services.campaign.consultations.models import Consultation
from services.campaign.consultations.opinion_groups import Sums
from services.campaign.consultations.schemas import ConsultationAnswerRequest


@dataclass(frozen=True)
class _Counter:
    session: Session
    cipher: Cipher
    consultation: Consultation


class OptionCounter(_Counter):
    """Counts a consultation in which each member chooses one option."""

    def add_answer(self, member_id: UUID, answer: ConsultationAnswerRequest) -> None:
        size = len(self.consultation.options)
        if answer.ballot is not None:
            raise invalid("ballot", "The consultation has no statements. Send only `option`.")
        if answer.option is None or answer.option >= size:
            raise invalid("option", "There is no such option.")
        add_respondent(self.session, self.consultation.id, member_id)
        box = lock_box(self.session, self.consultation)
        sums = box.read_option_counts(self.cipher) if box.answers else [0] * size
        sums[answer.option] += 1
        box.write_option_counts(self.cipher, sums)

    def store_result(self) -> None:
        size = len(self.consultation.options)
        box = self.session.get(BallotBox, self.consultation.id)
        counts = box.read_option_counts(self.cipher) if box else [0] * size
        shown = counts if sum(counts) >= MIN_PEOPLE else [None] * size
        self.consultation.results = [sum(counts), *shown]


class StatementCounter(_Counter):
    """Counts a consultation in which each member agrees, disagrees or passes on statements."""

    def add_answer(self, member_id: UUID, answer: ConsultationAnswerRequest) -> None:
        if answer.option is not None:
            raise invalid("option", "The consultation has no options. Send only `ballot`.")
        ballot = validate_ballot(self.session, self.consultation.id, answer.ballot or [])
        add_respondent(self.session, self.consultation.id, member_id)
        box = lock_box(self.session, self.consultation)
        sums = box.read_statements(self.cipher, len(ballot)) if box.answers else Sums(len(ballot))
        sums.add(ballot)
        box.write_statements(self.cipher, sums)

    def store_result(self) -> None:
        sums = statement_sums(self.session, self.cipher, self.consultation)
        result = summarise([statement.id for statement in self.consultation.statements], sums)
        self.consultation.statement_result = orjson.loads(orjson.dumps(result))
        self.consultation.results = [sums.total().people]


def ballot_counter(
    session: Session, cipher: Cipher, consultation: Consultation
) -> OptionCounter | StatementCounter:
    if consultation.kind == "options":
        return OptionCounter(session, cipher, consultation)
    return StatementCounter(session, cipher, consultation)
