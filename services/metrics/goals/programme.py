"""Defines the reform programme's goals and the counters behind them."""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import Enum

from infra.errors import NotFound
from infra.organisation.commitments import COMMITMENTS_OF_KIND
from services.metrics.counting.officers import UNIT_KINDS
from services.metrics.counting.queries import ratio


class Kind(Enum):
    """How a goal's value is calculated, which also determines how its status is judged."""

    FLOW = "flow"
    STOCK = "stock"
    SHARE = "share"
    CEILING = "ceiling"
    PANEL = "panel"


SHARES = frozenset({Kind.SHARE, Kind.PANEL})
"""Goal kinds whose value is a fraction from 0 to 1."""

SUMS = frozenset({Kind.FLOW, Kind.CEILING})
"""Goal kinds whose value is summed over the year."""

FROM_BASELINE = frozenset({Kind.CEILING, Kind.PANEL})
"""Goal kinds whose target is derived from the baseline."""

PANEL_UNITS = ("party", "district")
"""Unit kinds that show survey results and reasons for leaving.

In smaller units, this data could identify a member.
"""


@dataclass(frozen=True)
class Goal:
    """The definition of a goal: its counters and its target.

    The `measures` field lists counter names. A name that ends with a dot is a prefix. The
    `baseline` and `target` fields apply to the whole party.

    Three fields can give every unit a default target. With `unit_target`, the default is that fixed
    value. With `must_grow`, it is the unit's value in the previous year. With `unit_kinds`, it is
    the number of open units of those kinds in the unit's subtree. `per_unit` optionally gives each
    kind a weight.
    """

    key: str
    kind: Kind
    measures: tuple[str, ...]
    must_exceed: bool = False
    baseline: float | None = None
    target: int | None = None
    unit_target: int | None = None
    unit_kinds: tuple[str, ...] = ()
    per_unit: Mapping[str, int] | None = None
    must_grow: bool = False

    @property
    def divisible(self) -> bool:
        """Whether the target can be divided among child units."""
        holds_for_every_unit = self.unit_target is not None or self.unit_kinds or self.must_grow
        return self.kind not in SHARES and not holds_for_every_unit

    def is_followed_in(self, unit_kind: str) -> bool:
        return self.kind is not Kind.PANEL or unit_kind in PANEL_UNITS

    def value(self, measures: Mapping[str, int]) -> float | None:
        """Return the goal's value, which is either a count or a fraction from 0 to 1.

        Returns None if the fraction's denominator is zero.
        """
        if self.kind is Kind.PANEL:
            good, answers = f"{self.key}.good", f"{self.key}.answers"
            return ratio(measures.get(good, 0), measures.get(answers, 0))
        if self.kind is Kind.SHARE:
            (name,) = self.measures
            return ratio(measures.get(f"{name}.on_time", 0), measures.get(f"{name}.due", 0))
        return sum(count for name, count in measures.items() if matches(name, self.measures))

    def has_split_in(self, unit_kind: str) -> bool:
        """Return whether this kind of unit may show the goal's value by category.

        In a small unit, listing leavers by reason could reveal why a specific member left.
        """
        return self.kind is not Kind.CEILING or unit_kind in PANEL_UNITS

    def split(self, measures: Mapping[str, int]) -> dict[str, int]:
        """Return the goal's value by category, such as recruitment source or leaving reason.

        The `members_left` goal lists every leaving reason, including reasons that are excluded from
        its value.
        """
        names = self.measures
        if self.kind in (Kind.CEILING, Kind.SHARE):
            names = tuple(name.split(".")[0] + "." for name in names)
        parts = {
            name.split(".", 1)[1]: count
            for name, count in sorted(measures.items())
            if "." in name and matches(name, names) and count
        }
        if self.key == "conversations":
            remote = parts.get("phone", 0) + parts.get("online", 0)
            parts["in_person"] = sum(parts.values()) - remote
        return parts


def matches(measure: str, names: tuple[str, ...]) -> bool:
    """Return whether `measure` is in `names`. Names that end with a dot match as prefixes."""
    return measure in names or measure.startswith(tuple(n for n in names if n.endswith(".")))


def _officers(key: str) -> Goal:
    return Goal(key, Kind.STOCK, (key,), unit_kinds=UNIT_KINDS[key])


def _education(kind: str) -> Goal:
    return Goal(f"{kind}_offered", Kind.SHARE, (kind,), unit_target=1)


def _panel(key: str, baseline: float | None = None) -> Goal:
    return Goal(key, Kind.PANEL, (f"{key}.",), must_exceed=True, baseline=baseline)


GOALS = {
    goal.key: goal
    for goal in (
        Goal("members_recruited", Kind.FLOW, ("recruited.",), baseline=9_237, target=10_000),
        Goal(
            "members_total",
            Kind.STOCK,
            ("members",),
            must_exceed=True,
            baseline=95_000,
            target=100_000,
        ),
        Goal("members_left", Kind.CEILING, ("left.own_request", "left.unpaid")),
        Goal("conversations", Kind.FLOW, ("conversations.",), target=200_000),
        Goal("members_welcomed", Kind.SHARE, ("welcome_call",)),
        _education("member_education"),
        _education("digital_introduction"),
        _education("leader_education"),
        Goal("local_activities", Kind.FLOW, ("activities.",), must_exceed=True, must_grow=True),
        _officers("welcome_officers"),
        _officers("programme_officers"),
        _officers("union_leaders"),
        Goal(
            "conference_attendance", Kind.FLOW, ("conference",), unit_kinds=("district", "branch")
        ),
        Goal(
            "commitments_fulfilled",
            Kind.STOCK,
            ("commitments.",),
            unit_kinds=tuple(COMMITMENTS_OF_KIND),
            per_unit=COMMITMENTS_OF_KIND,
        ),
        _panel("local_participation", baseline=0.5),
        _panel("rewarding_conversation"),
        _panel("voice_matters"),
        _panel("influence_local"),
        _panel("influence_regional"),
        _panel("influence_national"),
    )
}


def goals_of(unit_kind: str) -> list[Goal]:
    return [goal for goal in GOALS.values() if goal.is_followed_in(unit_kind)]


def get_goal(key: str) -> Goal:
    if key not in GOALS:
        raise NotFound("There is no such goal.")
    return GOALS[key]


def is_election_year(year: int) -> bool:
    """Return whether Sweden holds general elections in `year`."""
    return year % 4 == 2


def party_target(goal: Goal, year: int) -> int | None:
    """Return the goal's party-wide target for the year.

    The `conversations` goal has no target in election years.
    """
    if goal.key == "conversations" and is_election_year(year):
        return None
    return goal.target


def leaving_ceiling(baseline: float) -> int:
    """Return the target for leavers: an upper limit 20 % below the baseline."""
    return int(baseline * 4 // 5)
