"""Generated covers: speech bubbles in the party's colour, for anything that has no picture.

A cover is a list of polygons. Pages get it as SVG, and link previews as PNG, because chat apps do
not accept SVG. There are only 18 different previews (6 variants on 3 backgrounds), which are kept
in memory, so a visitor cannot keep the service busy with drawing.

A tint is a named shade of the party's colour, such as "pale" or "deep". A variant is a number from
0 to 5 that seeds the random choices, so the same variant always gives the same pattern.
"""

import math
import re
import tomllib
from collections.abc import Iterator, Sequence
from functools import cache, lru_cache
from io import BytesIO
from pathlib import Path
from random import Random
from typing import NamedTuple

from PIL import Image, ImageDraw

from services.access.pages.tints import derive_tints

Point = complex
"""A point as x + yj, so that a multiplication both scales and turns a shape."""
Polygon = list[Point]
Circle = tuple[float, float, float]
"""The x and y of a bubble's centre, and its radius."""


class Layout(NamedTuple):
    """The positions of a cover's bubbles, from `covers.toml`. The `front` bubble holds the icon.

    `faint` bubbles are nearly of the background's tint, and lie behind the `bold` ones.
    `anchor` is the part that survives cropping, as in SVG's `preserveAspectRatio`.
    """

    width: int
    height: int
    bold: Sequence[Circle]
    faint: Sequence[Circle] = ()
    front: Circle | None = None
    anchor: str = "xMidYMid"


class Bubble(NamedTuple):
    circle: Circle
    tint: str
    marks: Sequence[Polygon] = ()
    """The dots or lines that stand for text in the bubble."""


LAYOUTS = {
    name: Layout(**values)
    for name, values in tomllib.loads(Path(__file__).with_suffix(".toml").read_text()).items()
}
PREVIEW = LAYOUTS.pop("preview")
PREVIEW_SIZE = (PREVIEW.width, PREVIEW.height)

VARIANTS = 6
BACKGROUNDS = {
    "brand": ("light", "deep", "bright"),
    "deep": ("bright", "light", "brand"),
    "light": ("pale", "bright", "brand"),
}
"""The tints of the bubbles, for each tint of the background."""

ICON_OF_KIND = {
    "unit": "users",
    "meeting": "messages-square",
    "canvass": "door-open",
    "course": "graduation-cap",
    "petition": "pen-line",
    "consultation": "megaphone",
    "thanks": "heart",
}
BACKGROUND_OF_ICON = {"users": "brand", "pen-line": "deep", "heart": "deep"}
"""Units, petitions and thanks have a fixed background. For other covers, the variant decides."""

FILE_NAME = re.compile(
    r"(?P<colour>[0-9a-f]{6})/(?P<icon>[a-z0-9-]+)/"
    rf"(?:(?P<layout>{'|'.join(LAYOUTS)})|preview)-(?P<variant>[0-{VARIANTS - 1}])"
    r"\.(?(layout)svg|png)"  # .svg if the group `layout` has matched, and otherwise .png.
)
"""Matches `b5122e/users/preview-0.png`, or an SVG that has a layout's name instead of `preview`."""
HEADERS = {"Cache-Control": "max-age=86400", "Content-Security-Policy": "default-src 'none'"}
ICONS_FILE = Path(__file__).resolve().parents[3] / "web/lib/lucide/icons.js"


def _arc(centre: Point, radius: float, start: int, end: int, step: int = 6) -> Polygon:
    """Return points on a circle, clockwise from `start` to `end` degrees, where 0 is east."""
    angles = map(math.radians, range(start, end + 1, step))
    return [centre + radius * complex(math.cos(angle), math.sin(angle)) for angle in angles]


def _stroke(start: Point, end: Point, radius: float) -> Polygon:
    """Return a horizontal line with round ends, which is a dot if `start` equals `end`."""
    return _arc(start, radius, 90, 270, 20) + _arc(end, radius, 270, 450, 20)


# These shapes are for a bubble with its centre at 0 and the radius 1. The y axis points down.
TAIL = [-0.62 + 1.02j, -0.86 + 1.07j, -1.12 + 1.08j, -0.97 + 0.9j, -0.89 + 0.7j]
ROUND = _arc(0, 1, 150, 360 + 114) + TAIL  # The tail fills the gap from 114 to 150 degrees.
SQUARE = [  # Four rounded corners, and two points for the tail.
    *_arc(-0.62 + 0.3j, 0.5, 90, 180, 10),
    *_arc(-0.62 - 0.3j, 0.5, 180, 270, 10),
    *_arc(0.62 - 0.3j, 0.5, 270, 360, 10),
    *_arc(0.62 + 0.3j, 0.5, 0, 90, 10),
    -0.05 + 0.8j,
    -0.62 + 1.28j,
]
DOTS = [_stroke(x, x, 0.12) for x in (-0.42, 0, 0.42)]
LINES = [_stroke(-0.48 - 0.2j, 0.48 - 0.2j, 0.075), _stroke(-0.48 + 0.2j, 0.1 + 0.2j, 0.075)]
MARKS: tuple[list[Polygon], ...] = (DOTS, LINES, [])


def cover_url(colour: str, kind: str, layout: str, seed: str) -> str:
    """Return the path of an SVG cover. The same `seed`, such as an id, gives the same pattern."""
    return f"/covers/{colour[1:]}/{ICON_OF_KIND[kind]}/{layout}-{_variant_of(seed)}.svg"


def preview_url(colour: str, kind: str, seed: str) -> str:
    """Return the path of a PNG cover for a link preview."""
    return f"/covers/{colour[1:]}/{ICON_OF_KIND[kind]}/preview-{_variant_of(seed)}.png"


def cover_svg(colour: str, kind: str, layout: str, seed: str) -> str:
    """Return the markup of the cover at `cover_url`, for a page that includes it."""
    return draw_svg(colour, ICON_OF_KIND[kind], layout, _variant_of(seed))


def _variant_of(seed: str) -> int:
    # `web/ui/cover_url.js` does the same.
    return sum(map(ord, seed)) % VARIANTS


def background_of(icon: str, variant: int) -> str:
    background_of_variant = list(BACKGROUNDS)[variant % len(BACKGROUNDS)]
    return BACKGROUND_OF_ICON.get(icon, background_of_variant)


@cache
def read_icons() -> dict[str, str]:
    """Return the shapes of the application's icons by name, as SVG elements on a 24 by 24 grid."""
    return dict(re.findall(r'"([\w-]+)": svg`(.*)`', ICONS_FILE.read_text()))


def _polygons(layout: Layout, background: str, variant: int) -> Iterator[tuple[Polygon, str]]:
    """Yield each polygon with its tint, from back to front. A variant always looks the same."""
    dice = Random(variant)
    for bubble in _list_bubbles(layout, background, dice):
        outline, marks = _place_bubble(bubble, dice)
        yield outline, bubble.tint
        for mark in marks:
            yield mark, background
    if layout.front:
        x, y, radius = layout.front
        fill, ink = _front_tints(background)
        yield _place(ROUND, complex(x, y), radius), fill
        # Pillow cannot draw the SVG icons, so a preview has dots instead.
        if layout is PREVIEW:
            for dot in DOTS:
                yield _place(dot, complex(x, y), radius), ink


def _list_bubbles(layout: Layout, background: str, dice: Random) -> list[Bubble]:
    """Return the faint bubbles, and then the bold ones, which take the tints and marks in turn."""
    faint_tint = f"on_{background}"
    bubbles = [Bubble(circle, faint_tint) for circle in layout.faint]
    tints = BACKGROUNDS[background]
    first_tint = dice.randrange(len(tints))
    has_room_for_marks = layout.width > LAYOUTS["tile"].width
    for number, circle in enumerate(layout.bold):
        tint = tints[(first_tint + number) % len(tints)]
        marks = MARKS[number % len(MARKS)] if has_room_for_marks else []
        bubbles.append(Bubble(circle, tint, marks))
    return bubbles


def _place_bubble(bubble: Bubble, dice: Random) -> tuple[Polygon, list[Polygon]]:
    """Return a bubble's outline and marks, slightly moved and tilted, with a random shape."""
    x, y, radius = bubble.circle
    shift = complex(dice.uniform(-0.1, 0.1), dice.uniform(-0.1, 0.1))
    tilt = complex(1, dice.uniform(-0.16, 0.16))
    outline = dice.choice([ROUND, SQUARE])
    has_tail_on_right = dice.choice([False, True])
    if has_tail_on_right:
        outline = [complex(-point.real, point.imag) for point in outline]
    centre = complex(x, y) + radius * shift
    scale = radius * tilt
    return _place(outline, centre, scale), [_place(mark, centre, scale) for mark in bubble.marks]


def _place(shape: Polygon, centre: Point, scale: complex) -> Polygon:
    return [centre + scale * point for point in shape]


def _front_tints(background: str) -> tuple[str, str]:
    """Return the tints of the front bubble and of its icon."""
    return ("deep", "pale") if background == "light" else ("pale", "deep")


@lru_cache(maxsize=512)
def draw_svg(colour: str, icon: str, layout_name: str, variant: int) -> str:
    """Draw a cover that fills a box of any shape, cropping itself as needed."""
    layout = LAYOUTS[layout_name]
    tints = derive_tints(colour)
    background = background_of(icon, variant)
    drawing = f'<rect width="100%" height="100%" fill="{tints[background]}"/>'
    for points, tint in _polygons(layout, background, variant):
        pairs = " ".join(f"{point.real:.1f},{point.imag:.1f}" for point in points)
        drawing += f'<polygon points="{pairs}" fill="{tints[tint]}"/>'
    if layout.front:
        x, y, radius = layout.front
        _, ink = _front_tints(background)
        # Centre the 24 by 24 icon in the front bubble, a little wider than the bubble's radius.
        drawing += (
            f'<g transform="translate({x} {y}) scale({radius / 21:.2f}) translate(-12 -12)" '
            f'fill="none" stroke="{tints[ink]}" stroke-width="2" '
            f'stroke-linecap="round" stroke-linejoin="round">{read_icons()[icon]}</g>'
        )
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {layout.width} {layout.height}" '
        f'preserveAspectRatio="{layout.anchor} slice" aria-hidden="true">{drawing}</svg>'
    )


@lru_cache(maxsize=VARIANTS * len(BACKGROUNDS))
def draw_preview(colour: str, background: str, variant: int) -> bytes:
    """Draw a cover as a PNG for a link preview."""
    tints = derive_tints(colour)
    # Pillow does not smooth edges, so the cover is drawn at twice its size and then reduced.
    image = Image.new("RGB", (2 * PREVIEW.width, 2 * PREVIEW.height), tints[background])
    canvas = ImageDraw.Draw(image)
    png = BytesIO()
    for points, tint in _polygons(PREVIEW, background, variant):
        canvas.polygon([(2 * point.real, 2 * point.imag) for point in points], tints[tint])
    image.reduce(2).save(png, "PNG")
    return png.getvalue()
