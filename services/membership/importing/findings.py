"""Findings: an import's warnings, questions and reasons for rejecting a row.

The uploader is the officer who imports a file of members. Before the import is applied to the
register, they see a preview, which says what it would do and lists its findings:

- A warning points out a cell, such as a missing joining day. The row is still imported.
- A question lets the uploader choose how a doubtful cell is read, such as a misspelt unit name.
- A rejection says why a whole row is left out.

A finding's `key` is the same in all rows that raise the same matter, so that one answer serves them
all. `answers` maps each question's key to the uploader's choice.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Literal

from infra.core.errors import Invalid

SKIP = "skip"
"""The answer with which the uploader tells the import to ignore a doubtful cell."""

MAX_DETAIL_CHARACTERS = 60


@dataclass(frozen=True)
class Finding:
    """A remark on an imported row: a warning, a rejection or, if it has `choices`, a question.

    `cause` selects the translated message, and `detail` is an example to show. `subject` is what a
    question is about, such as a misspelt unit name.

    A question `is_open` if it has no safe default and the uploader has not answered it. The preview
    then uses its first choice, but the import cannot be applied.
    """

    cause: str
    field: str = ""
    detail: str = ""
    subject: str = ""
    choices: Sequence[str] = ()
    answer: str | None = None
    is_open: bool = False

    @property
    def key(self) -> str:
        second = self.subject if self.choices else self.field
        return f"{self.cause}:{second}" if second else self.cause

    @property
    def kind(self) -> Literal["question", "warning", "rejection"]:
        """A question has choices, a warning names a field, and a rejection has neither."""
        if self.choices:
            return "question"
        return "warning" if self.field else "rejection"


def ask(answers: Mapping[str, str], question: Finding) -> Finding:
    """Return the question with the uploader's answer from `answers`, or else its first choice."""
    if (answer := answers.get(question.key)) in question.choices:
        return Finding(**vars(question) | {"answer": answer, "is_open": False})
    return Finding(**vars(question) | {"answer": question.choices[0]})


def ask_and_record(answers: Mapping[str, str], findings: list[Finding], question: Finding) -> str:
    """Record a question, and return its answer or, until it has one, its first choice."""
    findings.append(ask(answers, question))
    return findings[-1].answer or question.choices[0]


class Rejected(Invalid):
    """Raised to reject a whole imported row, as opposed to skipping one invalid cell.

    `field` is empty if no single cell is at fault.
    """

    def __init__(self, cause: str, field: str, text: str, example: str = "") -> None:
        super().__init__(text, {field: [text]} if field else None)
        self.findings = [Finding(cause, detail=example)]
        """The rejection itself, and then any questions whose answers led to it."""

    @classmethod
    def as_repeat(cls, field: str, first_row: int) -> "Rejected":
        """Return the rejection of a row whose `field` identifies the person of an earlier row."""
        text = f"Row {first_row} is the same person. Keep one of them."
        return cls("same_person", field, text, example=str(first_row))

    @classmethod
    def as_no_member(cls, questions: Sequence[Finding]) -> "Rejected":
        """Return the rejection of a person who is no member, by the answers to `questions`."""
        rejection = cls("not_member", "reason", "The person is no member. Remove the row.")
        rejection.findings += questions
        return rejection
