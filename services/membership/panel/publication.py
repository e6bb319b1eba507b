"""Decides which of a wave's answers are published, and for which unit."""

from collections.abc import Mapping, Sequence
from uuid import UUID

from infra.organisation.tree import ROOT
from infra.security.cell_suppression import MIN_PANEL_ANSWERS, Numbers, parts_to_show, total
from services.membership.panel.events import PanelAnswered

LOCAL = "local"
"""Placeholder unit for answers from members that a unit-scoped token could have faked."""


def answers_to_publish(wave_id: UUID, answers: Mapping[str, Sequence[str]]) -> list[PanelAnswered]:
    """Return one event per answer, applying small-cell suppression.

    `answers` maps units to answers in the format of Tally.answers. Answers from small districts are
    pooled and published for the party. If the pool is still too small, the next smallest district
    is added to it.

    Nothing is published if the whole wave has too few answers. `rewarding` is omitted if too few
    members answered that question. LOCAL answers are published for the party and do not count
    towards the minimum group size.
    """
    counts = {unit: _count(of_unit) for unit, of_unit in answers.items()}
    asked, rewarding = _count_independent(counts)
    if asked < MIN_PANEL_ANSWERS:
        return []
    shows_rewarding = rewarding >= MIN_PANEL_ANSWERS
    if not shows_rewarding:
        counts = {unit: (asked, 0) for unit, (asked, _) in counts.items()}
    districts = {
        unit: {unit: numbers} for unit, numbers in counts.items() if unit not in (ROOT, LOCAL)
    }
    published_units = parts_to_show(counts, districts, _is_publishable)
    events = []
    for unit, of_unit in answers.items():
        for digits in of_unit:
            participated, rewarding, *grades = map(int, digits)
            events.append(
                PanelAnswered(
                    wave_id,
                    unit if unit in published_units else ROOT,
                    bool(participated),
                    (rewarding or None) if shows_rewarding else None,
                    *grades,
                )
            )
    return events


def _count(answers: Sequence[str]) -> Numbers:
    """Return the number of answers, and how many include the optional `rewarding` grade."""
    return len(answers), sum(digits[1] != "0" for digits in answers)


def _count_independent(counts: Mapping[str, Numbers]) -> Numbers:
    return total({LOCAL: (0, 0)} | {unit: each for unit, each in counts.items() if unit != LOCAL})


def _is_publishable(counts: Mapping[str, Numbers]) -> bool:
    asked, rewarding = _count_independent(counts)
    has_rewarding = any(count for _, count in counts.values())
    return asked >= MIN_PANEL_ANSWERS and (rewarding >= MIN_PANEL_ANSWERS or not has_rewarding)
