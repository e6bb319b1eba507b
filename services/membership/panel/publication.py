"""Pools or withholds survey answers from small groups, so that no respondent can be identified."""

from collections.abc import Mapping, Sequence
from datetime import date
from uuid import UUID

from infra.domain.cell_suppression import MIN_PANEL_ANSWERS, Numbers, parts_to_show, total
from infra.programme.tree import ROOT
from services.membership.panel.events import PanelAnswered


def answers_to_publish(
    wave_id: UUID, closed_on: date, answers: Mapping[str, Sequence[str]]
) -> list[PanelAnswered]:
    """Return one event per survey answer, without exposing small groups of members.

    `answers` maps each unit code to its answers, each a string with one digit per question.

    Answers from districts with too few answers are pooled and attributed to the whole party. If the
    pool is still too small, the next smallest district is added to the pool.

    The result is empty if the whole survey has too few answers. The optional grade for how
    rewarding activities were is omitted if too few members gave one.
    """
    counts = {unit: _count(of_unit) for unit, of_unit in answers.items()}
    asked, rewarding = total([(0, 0), *counts.values()])
    if asked < MIN_PANEL_ANSWERS:
        return []
    shows_rewarding = rewarding >= MIN_PANEL_ANSWERS
    if not shows_rewarding:
        counts = {unit: (asked, 0) for unit, (asked, _) in counts.items()}
    districts = {unit: numbers for unit, numbers in counts.items() if unit != ROOT}
    published_units = parts_to_show(total(counts.values()), districts, _is_publishable)
    events = []
    for unit, of_unit in answers.items():
        for digits in of_unit:
            participated, rewarding, voice, local, regional, national = map(int, digits)
            events.append(
                PanelAnswered(
                    wave_id=wave_id,
                    closed_on=closed_on,
                    unit=unit if unit in published_units else ROOT,
                    participated=bool(participated),
                    rewarding=(rewarding or None) if shows_rewarding else None,
                    voice_matters=voice,
                    influence_local=local,
                    influence_regional=regional,
                    influence_national=national,
                )
            )
    return events


def _count(answers: Sequence[str]) -> Numbers:
    """Count all answers, and those that include the optional grade for the question `rewarding`."""
    return len(answers), sum(digits[1] != "0" for digits in answers)


def _is_publishable(counts: Numbers) -> bool:
    """Return whether a group of survey answers is large enough to be published anonymously.

    `counts` comes from `_count`. Each must be 0 or at least MIN_PANEL_ANSWERS, and not all may be
    0.
    """
    return any(counts) and all(count == 0 or count >= MIN_PANEL_ANSWERS for count in counts)
