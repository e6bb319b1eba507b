"""Keeps a page that was loaded long ago from overwriting what somebody else has saved since.

A request that replaces a value says what the page had, and `check_not_stale` compares:

    the page had    it sends    stored
    33              20          33        is accepted
    33              20          20        is accepted, because the request may be a repetition
    33              20          17        is refused
"""

from infra.core.errors import Conflict
from infra.validation.schema import UNSET

CHANGED_MEANWHILE = "Somebody has changed this since you read it. Read it again, and then decide."


def check_not_stale(field: str, *, stored: object, earlier: object, new: object) -> None:
    """Raise Conflict if `stored` is neither `earlier` nor `new`, unless one of those is UNSET."""
    if earlier is UNSET or new is UNSET or stored in (earlier, new):
        return
    raise Conflict("stale_revision", CHANGED_MEANWHILE, {field: [CHANGED_MEANWHILE]})
