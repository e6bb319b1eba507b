"""Stores what a row's cells say about the membership, and about mail and calls to the member.

`meanings.interpret` turns a cell into a `Reading`, which has the cell's likeliest meaning and how
certain that is. Unless it is certain, the uploader is asked. The meaning's `EFFECTS` are then added
to the row's values.

For example, "x" under "Inactive" is read as a doubtful "left". The uploader is asked what
"Inactive: x" means, and the answer "left" gives the row `{"has_left": True}`.
"""

import dataclasses
from collections.abc import Callable
from datetime import date
from typing import Any

from infra.localisation import clock
from services.membership.importing.files import meanings
from services.membership.importing.files.fee_cells import FeeCells
from services.membership.importing.files.meanings import (
    DEPARTURES,
    EFFECTS,
    MEANING_FIELDS,
    NO_EFFECT,
    Polarity,
    Reading,
)
from services.membership.importing.files.spellings import WORDS, fold_words
from services.membership.importing.findings import Finding
from services.membership.importing.register_row import DEPARTURE_FIELDS


@dataclasses.dataclass
class StatusCells:
    """Reads one row's statuses and opt-outs into the row's `values` and `findings`.

    `ask` records a question, and returns the uploader's answer, or until then the first choice.
    """

    values: dict[str, Any]
    findings: list[Finding]
    ask: Callable[[Finding], str]
    fee: FeeCells
    _consents: dict[str, Reading] = dataclasses.field(default_factory=dict)
    """The cells under headers such as "Newsletter", by header. They wait for `store_consents`."""

    def read(self, field: str, text: str, header: str) -> str:
        """Read a cell in a column that is mapped to `field`, and return the stored meaning."""
        reading = meanings.interpret(field, header, text)
        _, polarity = meanings.read_header(field, header)
        is_consent_column = field == "refuses_mail" and polarity is Polarity.OPPOSITE
        if is_consent_column:
            self._consents[header] = reading
            return NO_EFFECT
        if reading == meanings.AS_USUAL:
            # The status "unpaid" does not end the membership, but it does show a debt.
            if WORDS["unpaid"].fullmatch(text):
                self.fee.add_debt()
            return NO_EFFECT
        if field == "reason" and "left_on" in self.values and reading.certainty == "doubtful":
            # The leaving date shows that the person has left, so only the reason is unknown.
            is_column_of_reasons = polarity is Polarity.SAME
            if is_column_of_reasons and reading.meaning == NO_EFFECT:
                self.findings.append(Finding("unreadable", field, text))
            return NO_EFFECT
        return self._ask_and_store(field, header, reading)

    def store_consents(self) -> None:
        """After the last cell, store a refusal of mail, but require an answer if cells disagree.

        With "Newsletter: no" and "Announcements: yes", the no may concern only one kind of mail,
        and an opt-out is hard to undo.
        """
        said_yes = meanings.AS_USUAL
        has_any_yes = said_yes in self._consents.values()
        for header, reading in self._consents.items():
            if reading != said_yes:
                refusal = reading._replace(certainty="doubtful") if has_any_yes else reading
                self._ask_and_store("refuses_mail", header, refusal)

    def ask_if_left(self, text: str, header: str) -> None:
        """Ask whether the person has left, when the column of leaving dates has some other text."""
        words = fold_words(text)[: meanings.MAX_VALUE_CHARACTERS]
        self._ask_and_store("reason", header, Reading(words, "left", "doubtful"))

    def read_free_text(self, text: str, header: str) -> None:
        """Ask about each phrase in a note that may matter, such as "passed away"."""
        for remark in meanings.find_remarks(text):
            self._ask_and_store("reason", header, remark, cause="remark", quote=text)

    def read_left_out(self, field: str, text: str, header: str) -> None:
        """Ask about a cell that matters, in a left-out column that seems to hold `field`."""
        if field == "paid_until":
            matters = bool(text)
        else:
            matters = self._matters(meanings.interpret(field, header, text))
        if matters:
            self.ask(Finding("left_out", field, text, header, ["ignore", "read"], is_open=True))

    def _ask_and_store(
        self, field: str, header: str, reading: Reading, *, cause: str = "meaning", quote: str = ""
    ) -> str:
        """Store and return what a cell means, after asking the uploader unless it is certain."""
        meaning = reading.meaning
        is_doubtful = reading.certainty == "doubtful"
        if is_doubtful and not self._matters(reading):
            return NO_EFFECT
        if reading.certainty != "certain":
            # Offer every meaning once. The likeliest comes first, which makes it the default.
            choices = [*dict.fromkeys((meaning, NO_EFFECT, MEANING_FIELDS[field], *EFFECTS))]
            subject = f"{header}: {reading.value}"
            meaning = self.ask(Finding(cause, field, quote, subject, choices, is_open=is_doubtful))
        self._store_meaning(meaning)
        return meaning

    def _matters(self, reading: Reading) -> bool:
        """Return whether a cell may say something that the row's other cells have not said."""
        if reading.meaning in DEPARTURES and reading.meaning != "death":
            return self.values.keys().isdisjoint(DEPARTURE_FIELDS)
        effect = EFFECTS[reading.meaning]
        if not effect:
            # The likeliest meaning changes nothing, but the uploader may choose another.
            return reading.certainty != "certain"
        is_already_said = effect.items() <= self.values.items()
        return not is_already_said

    def _store_meaning(self, meaning: str) -> None:
        if meaning == "paid":
            self.values.setdefault("paid_until", date(clock.today().year, 12, 31))
        effect = EFFECTS[meaning]
        # The first reason for leaving is kept, unless another column says that the person is dead.
        is_second_reason = "reason" in effect and "reason" in self.values
        if meaning == "death" or not is_second_reason:
            self.values |= effect
