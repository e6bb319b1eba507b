"""The catalogue of commitments: tasks that the programme requires of units."""

from dataclasses import dataclass

from infra.core.errors import NotFound
from infra.programme.current import PROGRAMME
from infra.programme.texts import Texts

LEVELS = ("party", "district", "branch")
"""The kinds of units that can have commitments (tasks that the party's programme requires)."""


@dataclass(frozen=True, slots=True)
class CommitmentKind:
    """A task that the programme requires of every unit at the listed levels.

    It must be fulfilled every year if `yearly` is true, and otherwise only once.

    If the `fact` field is set, fulfilment is detected automatically, and `fulfilled_by` describes
    how. Otherwise a user must record the fulfilment.
    """

    key: str
    levels: tuple[str, ...]
    yearly: bool
    undertaking: Texts
    fact: str | None
    fulfilled_by: Texts | None
    about_targets: bool

    @property
    def reform(self) -> str:
        """The commitment's group: the part of its key before the dot, or else the whole key."""
        return self.key.split(".")[0]


CATALOGUE = {
    key: CommitmentKind(
        key=key,
        levels=tuple(commitment.levels),
        yearly=commitment.yearly,
        undertaking=commitment.text,
        fact=commitment.fact,
        fulfilled_by=commitment.fulfilled_by,
        about_targets=commitment.about_targets,
    )
    for key, commitment in PROGRAMME.commitments.items()
}
REFORMS = tuple(dict.fromkeys(kind.reform for kind in CATALOGUE.values()))
COMMITMENTS_OF_KIND = {
    level: sum(level in kind.levels for kind in CATALOGUE.values()) for level in LEVELS
}
"""Maps each kind of unit to its number of commitments (tasks that the programme requires)."""


def applies_to(key: str, unit_kind: str) -> bool:
    """Whether the party's programme requires the task `key` (a commitment) of this kind of unit."""
    return key in CATALOGUE and unit_kind in CATALOGUE[key].levels


def get_commitment_kind(key: str) -> CommitmentKind:
    if key not in CATALOGUE:
        raise NotFound("There is no such commitment.")
    return CATALOGUE[key]
