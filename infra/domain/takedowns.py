"""A chair takes a published text down by overwriting it, so that no reader can show it again."""

from dataclasses import dataclass

from infra.core.errors import Conflict, invalid
from infra.localisation.texts import CATALOGUES, TEXTS

CHAIR_SCOPE = "membership:appoint"

REMOVED: str = TEXTS["takedowns"]["removed"]

REMOVED_TEXTS = frozenset(catalogue["takedowns"]["removed"] for catalogue in CATALOGUES.values())


@dataclass(frozen=True, kw_only=True)
class TakedownRequest:
    """What to take down: `all`, or one of the parts that the operation's description names."""

    part: str


def is_removed(text: str | None) -> bool:
    """Return whether a text was taken down, perhaps while another language was the default."""
    return text in REMOVED_TEXTS


def check_not_removed(text: str | None) -> None:
    if is_removed(text):
        raise Conflict("taken_down", "A chair has taken this down, so it cannot be changed.")


def check_not_reserved(field: str, text: str) -> None:
    """Refuse an author's "Removed", which would lock the record or hold back its mail."""
    if is_removed(text):
        raise invalid(field, "This word marks what a chair has taken down. Write something else.")
