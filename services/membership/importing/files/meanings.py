"""Works out what a cell says about a person's membership, or about mail and calls to them.

Registers say these things with marks, dates and words whose meaning depends on the header. Whatever
the patterns in `words.toml` do not settle becomes an open question, which the uploader must answer.
For example, `interpret` returns:

    field           header          cell        meaning    certainty
    refuses_mail    Do Not Email    1           no_mail    likely
    refuses_mail    Newsletter      1           nothing    certain
    refuses_mail    Newsletter      0           no_mail    likely
    refuses_mail    Newsletter      (empty)     nothing    doubtful
    reason          Status          deceased    death      certain
    reason          Inactive        x           left       doubtful

The field `reason` is the reason for leaving, but any column of membership statuses maps to it.
"""

import re
from enum import Enum, auto
from functools import lru_cache
from typing import Literal, NamedTuple

from services.membership.importing.files import spellings
from services.membership.importing.files.spellings import WORDS, fold_header, fold_words

NO_EFFECT = "nothing"
"""The meaning of a cell that changes nothing in the row."""

EFFECTS: dict[str, dict[str, object]] = {
    NO_EFFECT: {},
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

REMARK_PHRASES = {
    name.removeprefix("remark_"): words.pattern
    for name, words in WORDS.items()
    if name.startswith("remark_")
}
"""The phrases that suggest each meaning, such as "deceased|passed away" for "death"."""

_NAMED_PHRASES = "|".join(f"(?P<{name}>{phrases})" for name, phrases in REMARK_PHRASES.items())

# The lookahead tries the phrases only where a letter follows, which is faster in a large file.
REMARK = re.compile(rf"\b(?=[^\W\d])(?:{_NAMED_PHRASES})\b")
"""Matches any of the phrases. The name of the group that matched (`lastgroup`) is the meaning."""

# These stand for the cell in `Reading.value`, so that all dates in a column share one question, and
# so do all empty cells.
ANY_DATE = "YYYY-MM-DD"
EMPTY_CELL = "-"

MIN_ABBREVIATION = 3
MAX_VALUE_CHARACTERS = 60


class Reading(NamedTuple):
    """The likeliest meaning of a cell. Cells with the same `value` share one question.

    A `certain` reading raises no question. A `likely` one is shown to the uploader, who can
    change it. A `doubtful` one must be answered.
    """

    value: str
    meaning: str
    certainty: Literal["certain", "likely", "doubtful"]


AS_USUAL = Reading("", NO_EFFECT, "certain")
"""The reading of a cell which shows that all is as usual, such as the status "active"."""


class Polarity(Enum):
    """How a column's header relates to the meaning that its field records, such as "no_mail"."""

    SAME = auto()
    """A mark means that the meaning applies, as under "Do Not Email"."""
    OPPOSITE = auto()
    """A mark means that it does not apply, as under "Newsletter"."""
    UNCLEAR = auto()


@lru_cache(maxsize=2048)
def read_header(field: str, header: str) -> tuple[str, Polarity]:
    """Return the meaning that a column records, such as "no_mail", and its header's polarity."""
    words = fold_header(header)
    meaning = MEANING_FIELDS[field]
    if WORDS["unclear_header"].search(words):
        return meaning, Polarity.UNCLEAR
    if field == "reason":
        if WORDS["death_header"].search(words):
            return "death", Polarity.SAME
        if WORDS["departure_header"].search(words):
            return meaning, Polarity.SAME
        if WORDS["is_member_header"].fullmatch(words):  # Such as "Current member".
            return meaning, Polarity.OPPOSITE
        if WORDS["still_member_header"].fullmatch(words):  # Such as "Are you still a member?"
            return meaning, Polarity.OPPOSITE
        return meaning, Polarity.UNCLEAR
    if field == "has_bounced":
        is_about_bounces = WORDS["about_has_bounced"].search(words)
        return meaning, Polarity.SAME if is_about_bounces else Polarity.UNCLEAR
    if WORDS["any_contact"].search(words):
        meaning = "no_contact"
    if WORDS["refusal_header"].search(words):
        return meaning, Polarity.SAME
    is_consent = WORDS["consent_header"].fullmatch(words)
    return meaning, Polarity.OPPOSITE if is_consent else Polarity.UNCLEAR


@lru_cache(maxsize=4096)
def interpret(field: str, header: str, text: str) -> Reading:
    """Return the likeliest meaning of a cell in a column that is mapped to `field`.

    Patterns are matched against `text`, the cell as written, since "✓" and "-" mean something.
    `words` is the cell without punctuation, for phrases such as "Opt-in" and for the question.
    """
    meaning, polarity = read_header(field, header)
    words = fold_words(text)[:MAX_VALUE_CHARACTERS]
    if wish := find_wish(words):
        return Reading(words, wish, "likely")
    # A date counts as a yes, such as the day of death under "Deceased".
    if WORDS["date"].fullmatch(text):
        return _interpret_yes_or_no(ANY_DATE, meaning, polarity, is_yes=True)
    is_yes = bool(WORDS["marked"].fullmatch(text))
    if is_yes or WORDS["unmarked"].fullmatch(text):
        value = words or text  # A tick has no words.
        return _interpret_yes_or_no(value, meaning, polarity, is_yes=is_yes)
    # This must follow the marks, because "x", "0" and "no" also match as placeholders.
    is_empty_or_placeholder = WORDS["nothing"].fullmatch(text)
    if is_empty_or_placeholder:
        return _interpret_empty(field, polarity)
    says_member = WORDS["member_status"].fullmatch(text)  # Such as "active".
    says_subscribed = WORDS["subscribed"].fullmatch(words)
    is_in_good_standing = says_member or says_subscribed
    if field == "reason":
        if is_in_good_standing:
            return AS_USUAL
        # Under a header about leaving, such as "Resigned", a word is a reason and not a status.
        is_header_about_leaving = polarity is Polarity.SAME
        return _interpret_status(text, words, is_reason=is_header_about_leaving)
    # Under "Do Not Email", the word "active" could mean that the opt-out is active.
    if is_in_good_standing and polarity is not Polarity.SAME:
        return AS_USUAL
    return Reading(words, meaning, "doubtful")


def _interpret_yes_or_no(value: str, meaning: str, polarity: Polarity, *, is_yes: bool) -> Reading:
    if polarity is Polarity.UNCLEAR:
        return Reading(value, NO_EFFECT, "doubtful")
    meaning_applies = is_yes if polarity is Polarity.SAME else not is_yes
    if not meaning_applies:
        return AS_USUAL
    # People who are marked under "Inactive" may well be members, so a mark never proves "left".
    return Reading(value, meaning, "doubtful" if meaning == "left" else "likely")


def _interpret_empty(field: str, polarity: Polarity) -> Reading:
    """Doubt an empty cell under a header like "Newsletter", where it may mean no or unknown."""
    may_be_consent = polarity is Polarity.UNCLEAR and field in ("refuses_mail", "refuses_calls")
    if polarity is Polarity.OPPOSITE or may_be_consent:
        return Reading(EMPTY_CELL, NO_EFFECT, "doubtful")
    return AS_USUAL


def _interpret_status(text: str, words: str, *, is_reason: bool) -> Reading:
    """Interpret a word in a column of statuses or, if `is_reason`, of reasons for leaving.

    Whole words are tried first, and then the less certain abbreviations and beginnings.
    """
    # The status "unpaid" means that the fee is late, and "lapsed" may mean no more than that.
    if not is_reason and WORDS["fee_not_paid"].fullmatch(text):
        return AS_USUAL
    if reason := spellings.REASONS.get(words):
        if reason == "unpaid" and not is_reason:
            return Reading(words, NO_EFFECT, "doubtful")
        return Reading(words, reason, "certain")
    if WORDS["left"].fullmatch(text):
        return Reading(words, "left", "certain")
    # A reason may be abbreviated and followed by a date, so "avl 2024" is tried as "avl".
    short = re.split(r" \d", words)[0]
    if len(short) >= MIN_ABBREVIATION and (reason := spellings.expand(short, spellings.REASONS)):
        return Reading(short, reason, "certain" if is_reason else "doubtful")
    if WORDS["starts_with_no"].search(text):  # Such as "No, moved abroad".
        return Reading(words, "left", "doubtful")
    return Reading(words, "paid" if WORDS["paid"].fullmatch(words) else NO_EFFECT, "doubtful")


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
