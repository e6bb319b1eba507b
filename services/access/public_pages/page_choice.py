"""Finds the public page that a URL names.

The result is a PageKey, which both identifies the page in the cache and says how to render it. For
example, `/join/1280` gives `(Renderer.render_join, (the branch Malmö,))`.
"""

from collections.abc import Callable
from uuid import UUID

from infra.programme.tree import Tree
from services.access.public_pages.rendering import (
    Html,
    Renderer,
    find_branch,
    find_unit,
)

PageKey = tuple[Callable[..., Html], tuple[object, ...]]
"""A method of `Renderer`, and its arguments."""

MISSING: PageKey = (Renderer.render_missing, ())


def choose_page(tree: Tree, section: str, unit_or_petition: str, activity: str) -> PageKey:
    """Return the page that a URL names. All spellings of a URL give the same key.

    The last two arguments are the segments after the section's name, or "" where there is none:

        /petition/<id>       a petition
        /join, /join/1280    the form for joining, without or with a branch
        /meet-us/1280/<id>   an activity
        /meet-us/1280        a branch
        /meet-us             the choice of branch, also for a unit that is in no branch (`skane`)
    """
    if section == "petition":
        petition_id = _parse_id(unit_or_petition)
        return (Renderer.render_petition, (petition_id,)) if petition_id else MISSING
    unit_code = unit_or_petition
    branch = find_branch(tree, unit_code)
    if section == "join":
        return Renderer.render_join, (branch,)
    if activity:
        activity_id = _parse_id(activity)
        return (Renderer.render_activity, (branch, activity_id)) if activity_id else MISSING
    if branch:
        return Renderer.render_branch, (branch,)
    unit = find_unit(tree, unit_code)
    is_open_unit = unit is not None and unit.open
    if is_open_unit or not unit_code:
        return Renderer.render_choice, ()
    return MISSING


def _parse_id(text: str) -> UUID | None:
    try:
        return UUID(text)
    except ValueError:
        return None
