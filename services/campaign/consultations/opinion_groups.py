"""Finds two opinion groups among secret ballots, while storing only sums of the ballots.

Suppose that members who want more buses mostly oppose more parking, and the other way round. Then
everybody can be placed on one *line*, with the friends of buses at one end and those of parking at
the other. The line is a weight for each statement, such as 0.7 for buses, -0.7 for parking, and 0
for a statement that has nothing to do with either. In statistics, it is the first principal
component. A ballot's *position* is the weighted sum of how its answers differ from the averages.

No ballot may be stored, so the ballots cannot be sorted into groups afterwards. Instead:

1. `Sums.add` adds each ballot to the sums for pairs of statements, and updates the line from them.
2. The line is divided into eight *bands*. The ballot's answers are added to the counts of the band
   in which its position lies, and the ballot is forgotten.
3. At the close, `Sums.groups` cuts the line between two bands. If the bands have 30, 25, 5, 0, 0,
   4, 16 and 20 ballots, it cuts in the gap, which gives groups of 60 and 40.
"""

from collections.abc import Sequence
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

AGREE = 1
DISAGREE = -1
PASS = 0
ANSWERS = (AGREE, DISAGREE, PASS)

BAND_LIMITS = np.linspace(-1.5, 1.5, 7)
"""Where one band ends and the next begins, in standard deviations along the line."""

CHANCE_MARGIN = 1.1
"""How many times stronger than chance the line must be, to count as a real division."""

MIN_EXPLAINED = 0.5
"""How much of the variation along the line the two groups must explain, in order to be shown.

They explain all of it if everybody in a group has the same position, and none of it if both groups
have the same average position.
"""

LINE_UPDATE_STEPS = 3

NEGLIGIBLE = 1e-9
"""Stands in for zero where that would cause a division by zero, as when everybody agrees."""


class Tally(NamedTuple):
    """The number of some ballots, and for each statement how many of them gave each answer."""

    people: int
    agreed: list[int]
    disagreed: list[int]
    passed: list[int]

    def answered(self, statement: int) -> int:
        return self.agreed[statement] + self.disagreed[statement] + self.passed[statement]


class _PairSums(NamedTuple):
    """Three matrices, from which the line is calculated. Each has a row and a column per statement.

    The cell [i, j] covers the ballots that answered both statement i and statement j, so the cell
    [i, i] covers all that answered i. For example, the three ballots [1, 1], [1, None] and [-1, 1]
    give:

        ballots        answer_sums    product_sums
        [[3, 2],       [[1, 0],       [[3, 0],
         [2, 2]]        [2, 2]]        [0, 2]]
    """

    ballots: NDArray[np.int32]
    """The number of those ballots."""
    answer_sums: NDArray[np.int32]
    """The sum of their answers to i."""
    product_sums: NDArray[np.int32]
    """The sum of their answer to i times their answer to j."""

    def add(self, values: NDArray[np.int32], answered: NDArray[np.int32]) -> None:
        self.ballots[:] += np.outer(answered, answered)
        self.answer_sums[:] += np.outer(values, answered)
        self.product_sums[:] += np.outer(values, values)

    def means(self) -> NDArray[np.float64]:
        """Return each statement's average answer, from -1 (all disagree) to 1 (all agree)."""
        return np.asarray(np.diag(self.answer_sums) / np.maximum(np.diag(self.ballots), 1))

    def scatter(self) -> NDArray[np.float64]:
        """Return the scatter matrix, which is the covariance matrix before dividing by a count.

        The cell [i, j] is the sum of (answer i - mean i) * (answer j - mean j). It is positive if
        people answer the two statements alike, and negative if they answer them in opposite ways.
        """
        means = self.means()
        # Multiplying out the two brackets gives four terms, which need only the stored sums.
        cross = self.answer_sums * means
        return self.product_sums - cross - cross.T + self.ballots * np.outer(means, means)

    def strongest_pattern(self) -> float:
        """Return how strongly the answers go together: the correlation matrix's top eigenvalue.

        It is near 1 if the statements are unrelated, and 10 if ten always get the same answer.
        """
        scatter = self.scatter()
        deviations = np.sqrt(np.maximum(np.diag(scatter), NEGLIGIBLE))
        correlations = scatter / np.outer(deviations, deviations)
        return float(np.linalg.eigvalsh(correlations).max())

    def strongest_pattern_by_chance(self) -> float:
        """Return the highest `strongest_pattern` that is to be expected from random answers.

        Random answers also form patterns, especially with many statements and few ballots. A known
        result, the Marchenko-Pastur law, puts the limit at (1 + sqrt(statements / ballots)) ** 2.
        For 20 statements and 500 ballots, that is (1 + 0.2) ** 2 = 1.44.
        """
        answer_counts = np.maximum(np.diag(self.ballots), 1.0)
        # Two statements can go together by chance only in the ballots that answer both, so the
        # ratio is summed pair by pair. With 500 complete ballots, each cell is 500 / (500 * 500),
        # and a row of 20 cells sums to 20 / 500. A pair that no ballot answers adds nothing.
        overlaps = self.ballots / np.outer(answer_counts, answer_counts)
        statements_to_ballots = overlaps.sum(axis=1).mean()
        return float((1 + np.sqrt(statements_to_ballots)) ** 2)


class Sums:
    """The sums of all ballots about `size` statements. `stored` is from an earlier `to_bytes`."""

    def __init__(self, size: int, stored: bytes | None = None) -> None:
        bands = len(BAND_LIMITS) + 1
        layout = np.dtype(
            [
                # A weight (an 8-byte float) for each statement. The rest are 4-byte integers.
                ("line", "<f8", size),
                ("pairs", "<i4", (len(_PairSums._fields), size, size)),
                # The number of ballots in each band.
                ("people", "<i4", bands),
                # [band, answer, statement]: how many in the band gave that answer to the statement.
                ("answers", "<i4", (bands, len(ANSWERS), size)),
            ]
        )
        self._record = np.frombuffer(bytearray(stored or bytes(layout.itemsize)), layout)
        # These are views, so changing them changes the record.
        self._line = self._record["line"][0]
        self._pairs = _PairSums(*self._record["pairs"][0])
        self._band_sizes = self._record["people"][0]
        self._band_answers = self._record["answers"][0]
        if stored is None:
            # `_update_line` can start from any weights that are not all zero.
            self._line[:] = np.random.default_rng(0).normal(size=size)

    def to_bytes(self) -> bytes:
        """Serialise the sums. The length depends only on the number of statements."""
        return self._record.tobytes()

    def add(self, ballot: Sequence[int | None]) -> None:
        """Add a ballot, which has AGREE, DISAGREE, PASS or None (not seen) for each statement.

        Even the first ballots are placed in a band, although the line is still uncertain. If they
        were left out, subtracting the groups from the total would reveal them.
        """
        # For [AGREE, None, PASS], `answered` is [1, 0, 1], and `values` is [1, 0, 0].
        answered = np.array([answer is not None for answer in ballot], np.int32)
        values = np.array([answer or 0 for answer in ballot], np.int32)
        self._pairs.add(values, answered)
        scatter = self._pairs.scatter()
        self._update_line(scatter)
        band = np.searchsorted(BAND_LIMITS, self._position(values, answered, scatter))
        self._band_sizes[band] += 1
        for row, answer in enumerate(ANSWERS):
            self._band_answers[band, row] += [given == answer for given in ballot]

    def total(self) -> Tally:
        return self._tally(slice(None))

    def groups(self) -> tuple[Tally, Tally] | None:
        """Return two groups, the larger first, or None if there is no clear division.

        Every ballot is in exactly one group. Of all possible cuts, the one that explains the most
        variation is chosen (Otsu's method).
        """
        if not self._band_sizes.any():
            return None
        chance_limit = CHANCE_MARGIN * self._pairs.strongest_pattern_by_chance()
        if self._pairs.strongest_pattern() <= chance_limit:
            return None
        explained = self._variation_explained_by_cuts()
        if explained.max() < MIN_EXPLAINED * self._variation(self._pairs.scatter()):
            return None
        last_band_of_first = int(explained.argmax())
        first = self._tally(slice(last_band_of_first + 1))
        second = self._tally(slice(last_band_of_first + 1, None))
        return (first, second) if first.people >= second.people else (second, first)

    def _update_line(self, scatter: NDArray[np.float64]) -> None:
        """Turn the line towards the direction in which the ballots differ most.

        Each multiplication by the scatter matrix turns it closer (power iteration). Starting from
        the previous line keeps its two ends from swapping, which would mix the camps in the bands.
        """
        for _ in range(LINE_UPDATE_STEPS):
            # If all ballots are alike, `scatter` is zero, and the second term keeps the old line.
            turned = scatter @ self._line + NEGLIGIBLE * self._line
            self._line[:] = turned / np.linalg.norm(turned)

    def _variation(self, scatter: NDArray[np.float64]) -> float:
        """Return the variation along the line, which is the sum of all squared positions."""
        return float(self._line @ scatter @ self._line)

    def _position(
        self, values: NDArray[np.int32], answered: NDArray[np.int32], scatter: NDArray[np.float64]
    ) -> float:
        """Return a ballot's position on the line, in standard deviations from the middle.

        A position is a sum over the answers, so short ballots lie nearer the middle, and need a
        smaller standard deviation. It is calculated for ballots as long as this one. For example,
        if the variation is 200 over 1,000 answers, a ballot with 20 answers has the variance 4 and
        the standard deviation 2. A ballot with 5 answers has the standard deviation 1.
        """
        variation = self._variation(scatter)
        if variation < NEGLIGIBLE:
            return 0.0
        differences = (values - self._pairs.means()) * answered
        position = differences @ self._line
        answers_in_all_ballots = np.diag(self._pairs.ballots).sum()
        variance_per_answer = variation / answers_in_all_ballots
        standard_deviation = np.sqrt(variance_per_answer * answered.sum())
        return float(position / standard_deviation)

    def _variation_explained_by_cuts(self) -> NDArray[np.float64]:
        """Return, for a cut after each band, how much variation the two groups would explain.

        A group explains (the sum of its positions) ** 2 / (its size). All positions add up to zero,
        so both groups have the same squared sum. For example, 60 ballots around -1 and 40 around
        1.5 have the sums -60 and 60, and explain 3600 / 60 + 3600 / 40 = 150.
        """
        people_below = np.cumsum(self._band_sizes, dtype=float)
        everybody = self._band_sizes.sum()
        people_above = everybody - people_below
        squared_sum = np.cumsum(self._position_sums()) ** 2
        # This is squared_sum / people_below + squared_sum / people_above, as one fraction.
        return np.asarray(squared_sum * everybody / np.maximum(people_below * people_above, 1))

    def _position_sums(self) -> NDArray[np.float64]:
        """Return, for each band, the sum of its ballots' positions on the final line.

        These are calculated from the band's answers, because its limits say too little: the last
        band holds a small camp at 5 standard deviations as well as ordinary ballots at 1.6.
        """
        agreed = self._band_answers[:, ANSWERS.index(AGREE)]
        disagreed = self._band_answers[:, ANSWERS.index(DISAGREE)]
        answered = self._band_answers.sum(axis=1)
        differences = agreed - disagreed - self._pairs.means() * answered
        return np.asarray(differences @ self._line, np.float64)

    def _tally(self, bands: slice) -> Tally:
        agreed, disagreed, passed = self._band_answers[bands].sum(axis=0).tolist()
        return Tally(int(self._band_sizes[bands].sum()), agreed, disagreed, passed)
