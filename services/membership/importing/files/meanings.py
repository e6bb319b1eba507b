"""Works out what a cell says about a person's membership, or about mail and calls to them.

Registers say these things with marks, dates and words whose meaning depends on the header: "1" is
an opt-out under "Do Not Email", and the opposite under "Newsletter". Whatever the patterns in
`words.toml` do not settle becomes an open question, which the uploader must answer.
"""

import re
from enum import Enum, auto
from functools import lru_cache
from typing import Literal, NamedTuple

from services.membership.importing.files import spellings
from services.membership.importing.files.spellings import WORDS, fold_header, fold_words

NOTHING = "nothing"

EFFECTS: dict[str, dict[str, object]] = {
    NOTHING: {},
    "left": {"has_left": True},
    **{reason: {"reason": reason} for reason in ("unpaid", "own_request", "death", "exclusion")},
    "not_member": {"is_outsider": True},
    "no_mail": {"refuses_mail": True},
    "no_calls": {"refuses_calls": True},
    "no_contact": {"refuses_mail": True, "refuses_calls": True},
    "bounced": {"has_bounced": True},
    "paid": {},
}
"""The values that each meaning gives a row. `paid` sets a date, which depends on the year."""

DEPARTURES = ("left", "unpaid", "own_request", "death", "exclusion")
WISHES = ("no_mail", "no_calls", "no_contact", "bounced")

MEANING_FIELDS = {
    "reason": "left",
    "refuses_mail": "no_mail",
    "refuses_calls": "no_calls",
    "has_bounced": "bounced",
}
"""The fields whose cells this module interprets, each with the meaning that it usually records."""

REMARK = re.compile(
    # The lookahead spares a large file from trying every phrase at each digit and word's end.
    r"\b(?=[^\W\d])(?:{})\b".format(
        "|".join(
            f"(?P<{name.removeprefix('remark_')}>{pattern.pattern})"
            for name, pattern in WORDS.items()
            if name.startswith("remark_")
        )
    )
)

ANY_DATE = "YYYY-MM-DD"
"""What stands for any date in a question's key."""

EMPTY = "-"
"""What stands for an empty cell in a question's key."""

MIN_ABBREVIATION = 3
MAX_VALUE_CHARACTERS = 60


class Reading(NamedTuple):
    """The likeliest meaning of a cell. Cells with the same `value` share one question.

    A `certain` reading raises no question. An `obvious` one is shown to the uploader, who can
    change it. A `doubtful` one must be answered.
    """

    value: str
    meaning: str
    certainty: Literal["certain", "obvious", "doubtful"]


HARMLESS = Reading("", NOTHING, "certain")


class Mark(Enum):
    """What a mark in a column says about the column's meaning, such as wanting no mail."""

    AFFIRMS = auto()
    """As under "Do Not Email"."""
    DENIES = auto()
    """As under "Newsletter"."""
    UNCLEAR = auto()


@lru_cache(maxsize=2048)
def read_header(field: str, header: str) -> tuple[str, Mark]:
    """Return the meaning that a column records, and what a mark in it says about that."""
    words = fold_header(header)
    meaning = MEANING_FIELDS[field]
    if WORDS["unclear_header"].search(words):
        return meaning, Mark.UNCLEAR
    if field == "reason":
        if WORDS["death_header"].search(words):
            return "death", Mark.AFFIRMS
        if WORDS["departure_header"].search(words):
            return meaning, Mark.AFFIRMS
        is_member = WORDS["still_member"].fullmatch(words) or WORDS["is_member"].fullmatch(words)
        return meaning, Mark.DENIES if is_member else Mark.UNCLEAR
    if field == "has_bounced":
        return meaning, Mark.AFFIRMS if WORDS["about_has_bounced"].search(words) else Mark.UNCLEAR
    if WORDS["any_contact"].search(words):
        meaning = "no_contact"
    if WORDS["refusal_header"].search(words):
        return meaning, Mark.AFFIRMS
    return meaning, Mark.DENIES if WORDS["consent_header"].fullmatch(words) else Mark.UNCLEAR


@lru_cache(maxsize=4096)
def interpret(field: str, header: str, text: str) -> Reading:
    """Return the likeliest meaning of a cell in a column that is mapped to `field`."""
    meaning, mark = read_header(field, header)
    words = fold_words(text)[:MAX_VALUE_CHARACTERS]
    if wish := find_wish(words):
        return Reading(words, wish, "obvious")
    is_date = bool(WORDS["date"].fullmatch(text))
    is_set = is_date or bool(WORDS["marked"].fullmatch(text))
    if is_set or WORDS["unmarked"].fullmatch(text):
        if mark is (Mark.DENIES if is_set else Mark.AFFIRMS):
            return HARMLESS
        # "Inactive" or "archived" people may well be members, so "left" always needs an answer.
        is_obvious = mark is not Mark.UNCLEAR and meaning != "left"
        value = ANY_DATE if is_date else words or text
        likeliest = NOTHING if mark is Mark.UNCLEAR else meaning
        return Reading(value, likeliest, "obvious" if is_obvious else "doubtful")
    if WORDS["nothing"].fullmatch(text):
        # Where a mark means yes, an empty cell may mean either no or unknown.
        may_deny = mark is Mark.DENIES or (
            mark is Mark.UNCLEAR and field in ("refuses_mail", "refuses_calls")
        )
        return Reading(EMPTY, NOTHING, "doubtful") if may_deny else HARMLESS
    is_in_good_standing = WORDS["member"].fullmatch(text) or WORDS["subscribed"].fullmatch(words)
    if is_in_good_standing and (field == "reason" or mark is not Mark.AFFIRMS):
        return HARMLESS
    if field == "reason":
        return _interpret_status(text, words, is_reason=mark is Mark.AFFIRMS)
    return Reading(words, meaning, "doubtful")


def _interpret_status(text: str, words: str, *, is_reason: bool) -> Reading:
    """Interpret a word in a column of statuses or, if `is_reason`, of reasons for leaving."""
    # The status "unpaid" means that the fee is late, and "lapsed" may mean no more than that.
    if not is_reason and WORDS["fee_not_paid"].fullmatch(text):
        return HARMLESS
    if reason := spellings.REASONS.get(words):
        if reason == "unpaid" and not is_reason:
            return Reading(words, NOTHING, "doubtful")
        return Reading(words, reason, "certain")
    if WORDS["left"].fullmatch(text):
        return Reading(words, "left", "certain")
    short = re.split(r" \d", words)[0]
    if len(short) >= MIN_ABBREVIATION and (reason := spellings.expand(short, spellings.REASONS)):
        return Reading(short, reason, "certain" if is_reason else "doubtful")
    if WORDS["denial"].search(text):
        return Reading(words, "left", "doubtful")
    return Reading(words, "paid" if WORDS["paid"].fullmatch(words) else NOTHING, "doubtful")


@lru_cache(maxsize=4096)
def find_exemption(header: str, text: str) -> str | None:
    """Return the header and the words of a cell that may say that the member owes no fee."""
    if match := WORDS["exempt"].search(text):
        return f"{header}: {match[0].lower()}"
    is_set = WORDS["marked"].fullmatch(text) or WORDS["date"].fullmatch(text)
    return header if is_set and WORDS["exempt"].search(fold_header(header)) else None


def find_wish(words: str) -> str | None:
    """Return the one of WISHES that a whole cell states, such as "unsubscribed", or None."""
    match = REMARK.fullmatch(words)
    return match.lastgroup if match and match.lastgroup in WISHES else None


@lru_cache(maxsize=4096)
def find_remarks(text: str) -> list[Reading]:
    """Return a reading for each phrase in a free text that may concern membership or contact."""
    matches = REMARK.finditer(text.lower())
    return [Reading(match[0], str(match.lastgroup), "doubtful") for match in matches]
