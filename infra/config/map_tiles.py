"""The settings of the map tile server."""

import re
from dataclasses import dataclass

from infra.core.errors import ConfigError
from infra.validation.origins import PROTECTED_ORIGIN

TILES_ADDRESS = re.compile(f"(?P<origin>{PROTECTED_ORIGIN})/\\S+", re.ASCII)


@dataclass(frozen=True)
class MapTiles:
    """A tile server: its URL template (`address`), its origin and its attribution text."""

    address: str
    origin: str
    attribution: str


def read_map_tiles(address: str | None, attribution: str | None) -> MapTiles | None:
    """Parse the tile server settings. Returns None if neither is set.

    `address` is a URL template. It may contain `{r}`, the placeholder for high-resolution tiles.
    """
    if not address and not attribution:
        return None
    if not address or not attribution:
        raise ConfigError(
            "SAMTAL_MAP_TILES and SAMTAL_MAP_ATTRIBUTION go together: "
            "set both, or neither for pages without maps"
        )
    match = TILES_ADDRESS.fullmatch(address)
    placeholders = set(re.findall(r"\{(.*?)\}", address))
    if match is None or placeholders - {"r"} != {"z", "x", "y"}:
        raise ConfigError(
            "SAMTAL_MAP_TILES must be an https address with {z}, {x} and {y}, "
            "such as https://tiles.party.example/{z}/{x}/{y}.png"
        )
    return MapTiles(address, match["origin"], attribution)
