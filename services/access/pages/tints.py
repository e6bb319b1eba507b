"""Derives the tints of the covers from the party's one colour.

The tints are defined in the Oklab colour space, in which equal lightness looks equal for all hues.
The matrices are from https://bottosson.github.io/posts/oklab/.
"""

import cmath
import math
from collections.abc import Sequence

TINTS = {
    "deep": (0.33, 0.66, 0),
    "bright": (0.65, 1, 8),
    "light": (0.82, 0.5, 12),
    "pale": (0.955, 0.11, 16),
}
"""Each tint's lightness, its share of the colour's chroma, and its turn of the hue in degrees."""

TINTS_OF_LIGHT_COLOURS = {
    "deep": (0.3, 0.3, -30),
    "bright": (0.77, 0.9, -30),
    "light": (0.93, 0.55, -4),
    "pale": (0.985, 0.14, 0),
}
"""A darkened yellow looks olive, so a light colour gets lighter tints that turn towards amber."""
MIN_LIGHT_LIGHTNESS = 0.78

FAINT = {"brand": 0.3, "deep": 0.14, "light": 0.3}
"""How much of `bright` the faint shapes have on each background."""

RGB_TO_LMS = ((0.4122, 0.5363, 0.0514), (0.2119, 0.6807, 0.1074), (0.0883, 0.2817, 0.6300))
LMS_TO_LAB = ((0.2105, 0.7936, -0.0041), (1.9780, -2.4286, 0.4506), (0.0259, 0.7828, -0.8087))
LAB_TO_LMS = ((1, 0.3963, 0.2158), (1, -0.1056, -0.0639), (1, -0.0895, -1.2915))
LMS_TO_RGB = ((4.0767, -3.3077, 0.2310), (-1.2684, 2.6098, -0.3413), (-0.0042, -0.7034, 1.7076))
GAMMA = 2.2


def derive_tints(colour: str) -> dict[str, str]:
    """Return the colour as `brand`, and its tints, all as `#rrggbb`.

    The tints `on_brand`, `on_deep` and `on_light` are for faint shapes on those backgrounds.
    """
    linear = [(byte / 255) ** GAMMA for byte in bytes.fromhex(colour[1:])]
    own_lightness, a, b = _multiply(LMS_TO_LAB, [*map(math.cbrt, _multiply(RGB_TO_LMS, linear))])
    tints = {"brand": colour}
    rules = TINTS if own_lightness < MIN_LIGHT_LIGHTNESS else TINTS_OF_LIGHT_COLOURS
    for name, (lightness, share, degrees) in rules.items():
        hue = complex(a, b) * cmath.rect(share, math.radians(degrees))
        cones = [
            cone_root**3 for cone_root in _multiply(LAB_TO_LMS, (lightness, hue.real, hue.imag))
        ]
        channels = (
            min(max(intensity, 0), 1) ** (1 / GAMMA) for intensity in _multiply(LMS_TO_RGB, cones)
        )
        tints[name] = "#" + bytes(round(255 * channel) for channel in channels).hex()
    for background, share in FAINT.items():
        pairs = zip(
            *(bytes.fromhex(tints[tint_name][1:]) for tint_name in (background, "bright")),
            strict=True,
        )
        tints[f"on_{background}"] = "#" + bytes(round(x + share * (y - x)) for x, y in pairs).hex()
    return tints


def text_colour_on(colour: str) -> str:
    """Return black or white, whichever has a WCAG contrast of at least 4.5 to the colour."""
    channels = [byte / 255 for byte in bytes.fromhex(colour[1:])]
    linear = [x / 12.92 if x <= 0.04045 else ((x + 0.055) / 1.055) ** 2.4 for x in channels]
    [luminance] = _multiply([(0.2126, 0.7152, 0.0722)], linear)
    return "#000" if luminance > 0.18 else "#fff"


def _multiply(matrix: Sequence[Sequence[float]], vector: Sequence[float]) -> list[float]:
    return [sum(x * y for x, y in zip(row, vector, strict=True)) for row in matrix]
