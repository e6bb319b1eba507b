"""The organisation's units as a tree in memory."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass
from datetime import date

from infra.core.errors import invalid, unknown_reference
from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import LEVELS

KINDS = LEVELS
ACTIVE_KINDS = tuple(kind for kind in KINDS if kind != "side_organisation")
ROOT = PROGRAMME.root.code


@dataclass(frozen=True, slots=True)
class Node:
    """The current state of a unit, in effect since `valid_from`."""

    code: str
    name: str
    kind: str
    parent: str | None
    population: int | None
    open: bool
    valid_from: date


class Tree:
    """An immutable tree of units.

    A side organisation, such as a youth league, has a parent, which `path` and `within` follow,
    but the parent's `children` and `subtree` leave it out.
    """

    def __init__(self, nodes: Iterable[Node]) -> None:
        self._nodes = {node.code: node for node in nodes}
        self._children: dict[str, list[str]] = defaultdict(list)
        for code, node in sorted(self._nodes.items()):
            if node.parent is not None and node.kind != "side_organisation":
                self._children[node.parent].append(code)
        self._paths: dict[str, tuple[str, ...]] = {}

    def __iter__(self) -> Iterator[Node]:
        return iter(self._nodes.values())

    def __len__(self) -> int:
        return len(self._nodes)

    def get(self, code: str) -> Node | None:
        return self._nodes.get(code)

    def path(self, code: str) -> tuple[str, ...]:
        """Return the unit's code followed by its ancestors' codes, nearest first.

        The path ends at the root or at the first unknown unit.
        """
        if code not in self._paths:
            path: list[str] = []
            current: str | None = code
            # Out-of-order move events can briefly create a cycle.
            while current is not None and current not in path:
                path.append(current)
                node = self._nodes.get(current)
                current = node.parent if node else None
            self._paths[code] = tuple(path)
        return self._paths[code]

    def within(self, code: str, root: str) -> bool:
        """Whether the unit with the given code equals `root` or is a descendant of `root`."""
        return root in self.path(code)

    def left_by_move(self, code: str, new_place: str) -> set[str]:
        """Return the units above `code` that `new_place` is not within."""
        return set(self.path(code)) - {code, *self.path(new_place)}

    def children(self, code: str) -> list[str]:
        """Return the sorted codes of the unit's direct children."""
        return list(self._children.get(code, ()))

    def subtree(self, code: str, without: Collection[str] = ()) -> list[str]:
        """Return the unit and its descendants, except descendants in `without` and theirs."""
        codes = [code]
        for child in self.children(code):
            if child not in without:
                codes.extend(self.subtree(child, without))
        return codes

    def population(self, code: str) -> int | None:
        """Return a unit's population, defaulting to the sum for its open children, or else None."""
        if (own := self._nodes[code].population) is not None:
            return own
        parts = [self.population(child) for child in self.children(code) if self._nodes[child].open]
        return sum(filter(None, parts)) if parts and None not in parts else None

    def branch_of(self, code: str) -> str | None:
        """Return the branch that a unit is or belongs to, if any. Raises Invalid if unknown."""
        branches = (
            unit_code
            for unit_code in self.path(code)
            if self.check_known(unit_code).kind == "branch"
        )
        return next(branches, None)

    def branch_units(self, code: str) -> list[str]:
        """Return all units in the branch that contains `code`, or `[code]` if no branch does."""
        for above in self.path(code):
            if (node := self._nodes.get(above)) and node.kind == "branch":
                return self.subtree(above)
        return [code]

    def is_closed_on(self, code: str, day: date) -> bool:
        """Whether the unit closed on `day` or earlier. An unknown unit is not closed."""
        node = self._nodes.get(code)
        # A closed unit's latest version is valid from the day on which it closed.
        return node is not None and not node.open and node.valid_from <= day

    def check_known(self, code: str, field: str = "unit") -> Node:
        """Return the unit, or raise Invalid for `field` if the code is unknown."""
        node = self._nodes.get(code)
        if node is None:
            raise unknown_reference("unknown_unit", "There is no such unit. Check the code.", field)
        return node

    def check_active_on(self, code: str, day: date, field: str = "unit") -> None:
        """Raise Invalid if the unit is unknown, closed on `day`, or a side organisation."""
        node = self.check_known(code, field)
        if node.kind == "side_organisation":
            reason = "A side organisation has no activity of its own. Name one of its units."
            raise invalid(field, reason)
        if self.is_closed_on(code, day):
            raise invalid(field, f"The unit was closed on {node.valid_from}. Use an open unit.")


def check_open_unit(
    tree: Tree, code: str, kinds: Collection[str] = ACTIVE_KINDS, field: str = "unit"
) -> None:
    """Raise Invalid unless the unit is open and its kind is in `kinds`."""
    node = tree.check_known(code, field)
    if node.kind not in kinds:
        raise invalid(field, f"Use a unit of one of these kinds: {', '.join(kinds)}.")
    if not node.open:
        raise invalid(field, "The unit is closed. Use an open one.")
