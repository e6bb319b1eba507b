from infra.errors import NotFound
from infra.organisation.tree import Tree
from services.access.pages.schemas import PlacedUnit, UnitSearchQuery

MAX_HITS = 50
SWEDISH_ORDER = str.maketrans("åäöé", "{|}e")


def place_unit(tree: Tree, code: str) -> PlacedUnit:
    unit = tree.get(code)
    if unit is None:
        raise NotFound("There is no such unit.")
    parent = tree.get(unit.parent or "")
    return PlacedUnit(
        code=unit.code,
        name=unit.name,
        kind=unit.kind,
        parent_name=parent.name if parent else None,
        ancestors=list(tree.path(code)[1:]),
    )


def search_units(tree: Tree, query: UnitSearchQuery) -> list[PlacedUnit]:
    tree.check_known(query.below, "below")
    text = query.search.lower()
    hits = [
        unit
        for unit in tree
        if unit.open and text in unit.name.lower() and tree.within(unit.code, query.below)
    ]
    hits.sort(key=lambda hit: (len(tree.path(hit.code)), hit.name.lower().translate(SWEDISH_ORDER)))
    return [place_unit(tree, unit.code) for unit in hits[:MAX_HITS]]
