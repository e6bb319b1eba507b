"""The counters that goals can measure. See docs/contributing/walk-through.md."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import KW_ONLY, dataclass, field
from enum import Enum
from typing import Literal

from infra.programme.model import Programme
from infra.programme.vocabulary import ARENAS, PANEL_MEASURES, SOURCES, WELCOME_CALL

Chapter = Literal["members", "activities", "education", "panel", "organisation"]
TOTAL = ""


class Kind(Enum):
    """How a goal's value is calculated, which also determines how its status is judged."""

    FLOW = "flow"
    STOCK = "stock"
    SHARE = "share"
    CEILING = "ceiling"
    PANEL = "panel"


SHARES = frozenset({Kind.SHARE, Kind.PANEL})
"""Goal kinds whose value is a fraction from 0 to 1."""


@dataclass(frozen=True)
class Counter:
    """Something that the metrics service counts for every unit, such as conversations."""

    kind: Kind
    measures: tuple[str, ...]
    """The names under which counts are stored. `guests.` is a prefix, and `.due` is a suffix."""
    chapter: Chapter
    """The chapter of the annual report that shows the goals based on this counter."""
    _: KW_ONLY
    parts: Callable[[Programme], Iterable[str]] = lambda _: [TOTAL]
    """Returns the categories that a goal can be limited to, such as `door` among conversations."""
    chapter_of_part: Mapping[str, Chapter] = field(default_factory=dict)
    counts_units: bool = False
    """Whether the target is computed from the number of units, such as one chair per branch."""
    from_register: bool = False
    """Whether the count comes from the member register. If not, zero means "not reported"."""


COUNTERS = {
    "members": Counter(Kind.STOCK, ("members",), "members", from_register=True),
    "recruited": Counter(
        Kind.FLOW,
        ("recruited.",),
        "members",
        parts=lambda p: [s for s in (TOTAL, *SOURCES) if s != "union" or p.features.trade_unions],
        from_register=True,
    ),
    "left": Counter(
        Kind.CEILING, ("left.own_request", "left.unpaid"), "members", from_register=True
    ),
    "prospects": Counter(Kind.FLOW, ("prospects.",), "members"),
    "mentorships": Counter(Kind.STOCK, ("mentorships",), "members"),
    "conversations": Counter(
        Kind.FLOW, ("conversations.",), "activities", parts=lambda _: [TOTAL, *ARENAS]
    ),
    "activities": Counter(
        Kind.FLOW,
        ("activities.",),
        "activities",
        parts=lambda p: [
            TOTAL,
            *(k for k, kind in p.activity_kinds.items() if not kind.board_only),
        ],
    ),
    "participants": Counter(Kind.FLOW, ("participants.",), "activities"),
    "guests": Counter(Kind.FLOW, ("guests.",), "activities"),
    "signatures": Counter(Kind.FLOW, ("signatures",), "activities"),
    "answered_in_time": Counter(Kind.FLOW, ("answered_in_time",), "organisation"),
    "conference": Counter(
        Kind.FLOW,
        ("conference",),
        "activities",
        parts=lambda p: [TOTAL] if p.features.conference else [],
        counts_units=True,
    ),
    "courses": Counter(
        Kind.FLOW, ("courses.",), "education", parts=lambda p: [TOTAL, *p.course_kinds]
    ),
    "obligations": Counter(
        Kind.SHARE,
        (".due", ".on_time", ".took_part"),
        "education",
        parts=lambda p: p.obligations,
        chapter_of_part={WELCOME_CALL: "members"},
    ),
    "panel": Counter(Kind.PANEL, (".answers", ".good"), "panel", parts=lambda _: PANEL_MEASURES),
    "roles": Counter(
        Kind.STOCK, ("roles.",), "organisation", parts=lambda p: p.roles, counts_units=True
    ),
    "commitments": Counter(
        Kind.STOCK,
        ("commitments.party", "commitments.district", "commitments.branch"),
        "organisation",
        parts=lambda p: [TOTAL] if p.commitments else [],
        counts_units=True,
    ),
}

FIGURE_MEASURES = (
    "prospects_asked",
    "prospects_joined",
    "first_task.",
    "lapsed",
    "lapsed_in_year",
    "unrenewed",
    "proposals.",
    "proposals_answered.",
)
"""The names of counts that are only shown as statistics. No goal can be based on them."""


def available_counts(programme: Programme) -> list[str]:
    """Return everything that this programme's goals can count, such as `conversations.door`."""
    pairs = [
        (name, part) for name, counter in COUNTERS.items() for part in counter.parts(programme)
    ]
    return [name if part == TOTAL else f"{name}.{part}" for name, part in pairs]
