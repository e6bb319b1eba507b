"""Finds two opinion groups among ballots, while keeping only sums of the ballots.

Sums for each pair of statements give the main line of disagreement, which is the first principal
component. Each new ballot is placed on that line, added to the sums of one of eight bands, and
forgotten. In the end, the bands are cut into two groups.
"""

from collections.abc import Sequence
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

AGREE = 1
DISAGREE = -1
PASS = 0

BAND_LIMITS = np.linspace(-1.5, 1.5, 7)
"""Where one band ends and the next begins, in standard deviations along the line."""

CHANCE_MARGIN = 1.1
"""How many times stronger than chance the line must be, to count as a real division."""

MIN_EXPLAINED = 0.5
"""The share of the variation along the line that must lie between the two groups.

It is lower when a few dissenters made the line, and came too late for the bands to separate them.
"""

NEGLIGIBLE = 1e-9


class Tally(NamedTuple):
    """The number of some ballots, and for each statement how many of them gave each answer."""

    people: int
    agreed: list[int]
    disagreed: list[int]
    passed: list[int]

    def answered(self, statement: int) -> int:
        return self.agreed[statement] + self.disagreed[statement] + self.passed[statement]


class Sums:
    """The sums of all ballots about `size` statements. `stored` is from an earlier `to_bytes`."""

    def __init__(self, size: int, stored: bytes | None = None) -> None:
        bands = len(BAND_LIMITS) + 1
        layout = np.dtype(
            [
                ("line", "<f8", size),
                ("pairs", "<i4", (3, size, size)),
                ("people", "<i4", bands),
                ("answers", "<i4", (bands, 3, size)),
            ]
        )
        self._record = np.frombuffer(bytearray(stored or bytes(layout.itemsize)), layout)
        # These are views, so changing them changes the record.
        self._line = self._record["line"][0]
        self._both_answered, self._values, self._products = self._record["pairs"][0]
        self._people = self._record["people"][0]
        self._answers = self._record["answers"][0]
        if stored is None:
            self._line[:] = np.random.default_rng(0).normal(size=size)

    def to_bytes(self) -> bytes:
        """Serialise the sums. The length depends only on the number of statements."""
        return self._record.tobytes()

    def add(self, ballot: Sequence[int | None]) -> None:
        """Add a ballot, which has AGREE, DISAGREE, PASS or None (not seen) for each statement.

        Even the first ballots are placed in a band, although the line is still uncertain. If they
        were left out, subtracting the groups from the total would reveal them.
        """
        answered = np.array([answer is not None for answer in ballot], np.int32)
        values = np.array([answer or 0 for answer in ballot], np.int32)
        self._both_answered += np.outer(answered, answered)
        self._values += np.outer(values, answered)
        self._products += np.outer(values, values)
        band = np.searchsorted(BAND_LIMITS, self._place(values, answered))
        self._people[band] += 1
        self._answers[band] += np.equal.outer([AGREE, DISAGREE, PASS], values) * answered

    def total(self) -> Tally:
        return self._tally(slice(None))

    def groups(self) -> tuple[Tally, Tally] | None:
        """Return two groups, the larger first, or None if there is no clear division.

        Every ballot is in exactly one group. The cut between the bands is made where the variance
        between the groups is largest (Otsu's method).
        """
        if not self._people.any() or not self._is_divided():
            return None
        below = np.cumsum(self._people, dtype=float)
        mass = np.cumsum(self._band_positions())
        # The positions are centred, so the mass above a cut is the opposite of the mass below it.
        between = mass**2 * below[-1] / np.maximum(below * (below[-1] - below), 1)
        _, scatter = self._means_and_scatter()
        if between.max() < MIN_EXPLAINED * (self._line @ scatter @ self._line):
            return None
        cut = int(between.argmax()) + 1
        first = self._tally(slice(cut))
        second = self._tally(slice(cut, None))
        return (first, second) if first.people >= second.people else (second, first)

    def _band_positions(self) -> NDArray[np.float64]:
        """Return, for each band, the sum of its ballots' positions on the final line.

        The outermost bands have no end, so a band's number would not show how far away a small camp
        is. The cut would then go through the middle of a majority that is not divided.
        """
        means, _ = self._means_and_scatter()
        agreed = self._answers[:, 0]
        disagreed = self._answers[:, 1]
        centred = agreed - disagreed - means * self._answers.sum(axis=1)
        return np.asarray(centred @ self._line, np.float64)

    def _tally(self, bands: slice) -> Tally:
        return Tally(int(self._people[bands].sum()), *self._answers[bands].sum(axis=0).tolist())

    def _place(self, values: NDArray[np.int32], answered: NDArray[np.int32]) -> float:
        """Update the line, and return a ballot's position on it in standard deviations."""
        means, scatter = self._means_and_scatter()
        # Power iteration from the previous line keeps its direction, so the bands keep their sides.
        for _ in range(3):
            pulled = scatter @ self._line + NEGLIGIBLE * self._line
            self._line[:] = pulled / np.linalg.norm(pulled)
        variation = self._line @ scatter @ self._line
        if variation < NEGLIGIBLE:
            return 0.0
        # A ballot with fewer answers than usual lies nearer the middle, which the scale corrects.
        scale = np.sqrt(np.trace(self._both_answered) / answered.sum() / variation)
        return float((values - means) * answered @ self._line * scale)

    def _means_and_scatter(self) -> tuple[NDArray[np.float64], NDArray[np.float64]]:
        """Return the mean answers, and the scatter matrix with missing answers set to the mean."""
        means = np.diag(self._values) / np.maximum(np.diag(self._both_answered), 1)
        cross = self._values * means
        scatter = self._products - cross - cross.T + self._both_answered * np.outer(means, means)
        return means, scatter

    def _is_divided(self) -> bool:
        """Whether the line is clearly stronger than unrelated answers would make it.

        The limit is the upper edge of the Marchenko-Pastur distribution, for incomplete ballots.
        """
        _, scatter = self._means_and_scatter()
        deviations = np.sqrt(np.maximum(np.diag(scatter), NEGLIGIBLE))
        strength = np.linalg.eigvalsh(scatter / np.outer(deviations, deviations))[-1]
        seen = np.maximum(np.diag(self._both_answered), 1.0)
        ratio = (self._both_answered / np.outer(seen, seen)).sum(axis=1).mean()
        by_chance = (1 + np.sqrt(ratio)) ** 2
        return bool(strength > CHANCE_MARGIN * by_chance)
