"""Renders what officers write as HTML and as plain text, with only the formatting that forms name.

That is a small part of Markdown: `**bold**`, `*italics*`, `# heading`, `- item` and
`[name](https://example.org)`. Everything else arrives as written. A Markdown library cannot do
that, because it reads `2*150 kr eller 3*100 kr` as italics, `+ 50 kr` as a list, and a backslash
as an escape.

Each line is formatted by itself. A *mark* is a run of one to three asterisks.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import lru_cache
from itertools import groupby
from operator import itemgetter
from typing import NamedTuple

from jinja2.utils import urlize
from markupsafe import escape

from infra.core.green_threads import cooperative_yield

# web/ui/links.js finds the same links.
LINK = re.compile(
    r"""
    \[ (?P<name> [^\[\]]+ ) \]
    \( (?P<address> (?:https?://|mailto:|tel:) (?: [^\s<>()"] | \([^\s<>()]*\) )+ ) \)
  | https?://
    (?: [^\s<>()"] | \([^\s<>()]*\) )+  # with pairs of parentheses, as in /wiki/Lund_(stad)
    (?<![.,;:!?*'”\]])                  # the sentence's punctuation is no part of it
    """,
    re.VERBOSE | re.IGNORECASE,
)

MARK = re.compile(r"(?<!\*)\*{1,3}(?!\*)")
LINK_OR_MARK = re.compile(f"{LINK.pattern} | {MARK.pattern}", LINK.flags)
# These match at the start of a mark. One that touches a word on its outer side formats nothing.
OPENING_MARK = re.compile(
    r"""(?<![^\s(\["“”„«»'\u2018\u2019\u2013\u2014])\*+(?=[^\s*.,;:!?)\]/])"""
)
CLOSING_MARK = re.compile(r"(?<=[^\s(\[])\*+(?![\w*(])")
TIMES_SIGN = re.compile(r"(?<=\d )\*(?=\d)|(?<=\d)\*(?= \d)")
"""The asterisk in `2 *150` or `2* 150`."""
FOOTNOTE_SIGN = re.compile(r"(?<=\()\*+[^*()]*\)")
"""The asterisk in `(*members only)`."""

BOTH_STYLES = 3
TAGS = {
    1: ("<em>", "</em>"),
    2: ("<strong>", "</strong>"),
    BOTH_STYLES: ("<strong><em>", "</em></strong>"),
}
"""The start and end tags, by the number of asterisks."""

MAX_OPEN_MARKS = 2
"""Bold can be within italics, or italics within bold. Nothing nests deeper."""

HEADING = re.compile(r"#{1,6} +\S")
ITEM = re.compile(r"- +\S")
NO_ITEM = re.compile(r"- +[\d-]")
"""A line that may be part of a sum, such as `- 50 kr`, or a divider, such as `- - -`."""

MAX_LINKED_WORD_LENGTH = 300
"""The longest word that is checked for a link. `urlize` can take quadratic time on longer ones."""

NO_BREAK_SPACE = "\u00a0"


class Formatted(NamedTuple):
    plain: str
    html: str


@dataclass
class _Mark:
    """A mark, whose `unpaired` asterisks are shown as they were written."""

    size: int
    unpaired: int
    can_open: bool
    can_close: bool
    start_tags: str = ""
    end_tags: str = ""

    @property
    def plain(self) -> str:
        return "*" * self.unpaired

    @property
    def html(self) -> str:
        return self.end_tags + self.plain + self.start_tags


@lru_cache(maxsize=64)
def format_text(text: str) -> Formatted:
    """Render a message as an e-mail's plain text and as its HTML, which is safe to embed."""
    blocks = []
    for kind, group in groupby(_classify(_lines(text)), itemgetter(0)):
        lines = [line for _kind, line in group]
        if kind == "heading":
            blocks += [_heading(line) for line in lines]
        elif kind == "item":
            blocks.append(_list(lines))
        else:
            blocks.append(_paragraph([_with_emphasis(line) for line in lines]))
    return _join_blocks(blocks)


@lru_cache(maxsize=256)
def format_links(text: str) -> Formatted:
    """Like `format_text`, but with only paragraphs, line breaks and links, for a public page."""
    blocks = []
    for _has_text, lines in groupby(_lines(text), bool):
        blocks.append(_paragraph([_with_links(line) for line in lines]))
    return _join_blocks(blocks)


def link_addresses(text: str) -> str:
    """Escape a text as HTML, and make links of its web and e-mail addresses."""
    # `urlize` would hide a "mailto:".
    return "mailto:".join(map(urlize, text.split("mailto:")))


def _lines(text: str) -> list[str]:
    """Split a text into lines, without trailing spaces, and without empty lines at its ends."""
    trimmed = "\n".join(line.rstrip() for line in text.splitlines())
    return trimmed.strip("\n").splitlines()


def _classify(lines: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Yield each line after its kind. A list with one doubtful item is ordinary text."""
    for kind, group in groupby(lines, _kind_of_line):
        alike = list(group)
        is_doubtful = kind == "item" and any(map(NO_ITEM.match, alike))
        yield from (("text" if is_doubtful else kind, line) for line in alike)


def _kind_of_line(line: str) -> str:
    if HEADING.match(line):
        return "heading"
    if ITEM.match(line):
        return "item"
    return "text" if line else "empty"


def _join_blocks(blocks: Sequence[Formatted]) -> Formatted:
    plain = "\n".join(block.plain for block in blocks)
    return Formatted(plain, "".join(block.html for block in blocks))


def _heading(line: str) -> Formatted:
    hashes, written = line.split(maxsplit=1)
    text = _with_emphasis(written)
    tag = "h3" if hashes == "#" else "h4"
    return Formatted(f"{text.plain}\n{'-' * len(text.plain)}", f"<{tag}>{text.html}</{tag}>\n")


def _list(lines: Sequence[str]) -> Formatted:
    items = [_with_emphasis(line.removeprefix("- ")) for line in lines]
    plain = "\n".join(f"- {item.plain}" for item in items)
    html = "".join(f"<li>{item.html}</li>\n" for item in items)
    return Formatted(plain, f"<ul>\n{html}</ul>\n")


def _paragraph(lines: Sequence[Formatted]) -> Formatted:
    """Join lines that either all have text, or are all empty. Empty lines need no HTML."""
    plain = "\n".join(line.plain for line in lines)
    html = "<br>\n".join(_keep_indentation(line.html) for line in lines)
    return Formatted(plain, f"<p>{html}</p>\n" if plain.strip() else "")


def _keep_indentation(html: str) -> str:
    text = html.lstrip(" \t")
    indentation = html.removesuffix(text).expandtabs(4)
    return NO_BREAK_SPACE * len(indentation) + text


def _with_links(line: str) -> Formatted:
    pieces = []
    position = 0
    for link in LINK.finditer(line):
        pieces.append(_words(line[position : link.start()]))
        pieces.append(_link(link, _escaped(link["name"] or link[0])))
        position = link.end()
    return _join([*pieces, _words(line[position:])])


def _with_emphasis(line: str, *, is_link_name: bool = False) -> Formatted:
    pieces = list(_split(line, is_link_name=is_link_name))
    _pair_marks([piece for piece in pieces if isinstance(piece, _Mark)])
    return _join(pieces)


def _split(line: str, *, is_link_name: bool) -> Iterator[Formatted | _Mark]:
    """Split a line into links, marks, and the text between them."""
    # Links must not be nested.
    pattern = MARK if is_link_name else LINK_OR_MARK
    format_between = _escaped if is_link_name else _words
    position = 0
    for match in pattern.finditer(line):
        cooperative_yield()
        yield format_between(line[position : match.start()])
        if match[0].startswith("*"):
            yield _mark(match)
        elif match["name"]:
            yield _link(match, _with_emphasis(match["name"], is_link_name=True))
        else:
            yield _link(match, _escaped(match[0]))
        position = match.end()
    yield format_between(line[position:])


def _mark(match: re.Match[str]) -> _Mark:
    def is_a(pattern: re.Pattern[str]) -> bool:
        return pattern.match(match.string, match.start()) is not None

    is_in_sum = is_a(TIMES_SIGN)
    return _Mark(
        size=len(match[0]),
        unpaired=len(match[0]),
        can_open=is_a(OPENING_MARK) and not is_in_sum and not is_a(FOOTNOTE_SIGN),
        can_close=is_a(CLOSING_MARK) and not is_in_sum,
    )


def _pair_marks(marks: Sequence[_Mark]) -> None:
    """Turn the asterisks of matching marks into tags.

    In `**Kom *nu***`, the last mark gives one asterisk to `*`, and then the other two to `**`.
    """
    open_marks: list[_Mark] = []
    for mark in marks:
        while open_marks and _closes(mark, open_marks[-1]):
            opening = open_marks[-1]
            count = min(opening.unpaired, mark.unpaired)
            start_tag, end_tag = TAGS[count]
            opening.start_tags = start_tag + opening.start_tags
            opening.unpaired -= count
            mark.end_tags += end_tag
            mark.unpaired -= count
            if not opening.unpaired:
                open_marks.pop()
        if mark.can_open and mark.unpaired:
            open_marks = [*open_marks, mark][-MAX_OPEN_MARKS:]


def _closes(mark: _Mark, opening: _Mark) -> bool:
    sizes_fit = mark.size == opening.size or BOTH_STYLES in (mark.size, opening.size)
    return mark.can_close and mark.unpaired > 0 and sizes_fit


def _join(pieces: Sequence[Formatted | _Mark]) -> Formatted:
    plain = "".join(piece.plain for piece in pieces)
    return Formatted(plain, "".join(piece.html for piece in pieces))


def _link(link: re.Match[str], name: Formatted) -> Formatted:
    address = link["address"] or link[0]
    shown_address = address.removeprefix("mailto:")
    plain = name.plain if name.plain == shown_address else f"{name.plain} ({shown_address})"
    return Formatted(plain, f'<a href="{escape(address)}">{name.html}</a>')


def _escaped(text: str) -> Formatted:
    return Formatted(text, str(escape(text)))


def _words(text: str) -> Formatted:
    """Escape a text, and make links of its `www.` and e-mail addresses."""
    return Formatted(text, re.sub(r"\S+", _link_word, text))


def _link_word(match: re.Match[str]) -> str:
    cooperative_yield()
    word = match[0]
    return link_addresses(word) if len(word) <= MAX_LINKED_WORD_LENGTH else str(escape(word))
