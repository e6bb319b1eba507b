"""Renders the Markdown that officers write: only bold, italics, headings, lists, links.

markdown-it parses a text into a list of tokens, from which we make both HTML and plain text. A
token's `level` is the number of elements, such as lists or links, that enclose it.
"""

import re
from functools import lru_cache
from textwrap import indent
from typing import NamedTuple

from jinja2.utils import urlize
from markdown_it import MarkdownIt
from markdown_it.common.utils import escapeHtml
from markdown_it.token import Token
from markdown_it.tree import SyntaxTreeNode

from infra.core.green_threads import cooperative_yield

BARE_URL = re.compile(
    r"""
    (?<!\]\() (?<![<\[])  # not after "](", "<" or "[", where it is a link already
    https?://
    (?:
        [^\s<>()\]]       # an ordinary character
      | \](?!\()          # a "]", unless it ends a link's text
      | \([^\s<>()]*\)    # a pair of parentheses, as in /wiki/Lund_(stad)
    )+
    (?<![.,;:!?*"'”\]])   # the sentence's punctuation is no part of it
    """,
    re.VERBOSE,
)

DIVIDER = re.compile(r"^ *(?=(?:[-*+] +){2,}[-*+] *$)", re.MULTILINE)
"""Matches the indentation of a line such as `- - - -`, which Markdown reads as nested lists."""

MAX_LEVEL = 18
"""The maximum nesting depth. Deeper lists lose text, and deeper emphasis can overflow the stack."""

MAX_LINKED_WORD_LENGTH = 300
"""The longest word that is checked for a link. `urlize` can take quadratic time on longer ones."""


class Formatted(NamedTuple):
    plain: str
    html: str


class _Markdown(MarkdownIt):
    def validateLink(self, url: str) -> bool:  # noqa: N802
        return bool(re.match("(?i)(https?://|mailto:|tel:).", url))

    def normalizeLinkText(self, link: str) -> str:  # noqa: N802
        """Keep a link's text unchanged, because decoding `%20` would break it in plain text."""
        return link


def _render_text(_: object, tokens: list[Token], index: int, *__: object) -> str:
    """Render a piece of text as HTML, and make links of its `www.` and e-mail addresses."""
    token = tokens[index]
    # Links must not be nested. The level does not tell a link from bold or italic text, so no links
    # are made inside any of them.
    is_inside_markup = token.level > 0
    if is_inside_markup:
        return escapeHtml(token.content)
    return re.sub(r"\S+", _link_word, token.content)


def _link_word(match: re.Match[str]) -> str:
    cooperative_yield()
    return urlize(match[0]) if len(match[0]) <= MAX_LINKED_WORD_LENGTH else escapeHtml(match[0])


def _let_others_run(*_: object) -> bool:
    """A parser rule that matches nothing, and only lets other requests run during a long parse."""
    cooperative_yield()
    return False


# The preset "zero" turns off all syntax, and `breaks` keeps the writer's line breaks.
MARKDOWN = _Markdown("zero", {"breaks": True})
MARKDOWN.enable(["heading", "list", "emphasis", "link", "autolink", "newline", "escape"])
MARKDOWN.add_render_rule("text", _render_text)
FLAT_MARKDOWN = _Markdown("zero").enable(["link", "autolink", "newline", "escape"])
"""A parser for only paragraphs and links, which cannot nest deeply."""

for parser in (MARKDOWN, FLAT_MARKDOWN):
    # "table" and "text" are markdown-it's first rules, so ours is tried before any other.
    parser.block.ruler.before("table", "let_others_run", _let_others_run)
    parser.inline.ruler.before("text", "let_others_run", _let_others_run)


def _mark_urls(text: str) -> str:
    """Put each bare URL in `<>`. That makes it a link, whose underscores cannot become italics."""
    return BARE_URL.sub(r"<\g<0>>", text)


def _escape_dividers(text: str) -> str:
    """Put a backslash before a line such as `- - - -`, so that it is shown as it was written."""
    return DIVIDER.sub(r"\\", text)


def _parse(text: str) -> list[Token]:
    text = _escape_dividers(_mark_urls(text))
    tokens = MARKDOWN.parse(text)
    if _deepest_level(tokens) > MAX_LEVEL:
        return FLAT_MARKDOWN.parse(text)
    return tokens


def _deepest_level(tokens: list[Token]) -> int:
    # The tokens within a paragraph, such as emphasis, are children of one token in the list.
    children = [child for token in tokens for child in token.children or ()]
    return max((token.level for token in tokens + children), default=0)


@lru_cache(maxsize=64)
def format_text(text: str) -> Formatted:
    """Render Markdown as an e-mail's plain text and as its HTML, which is safe to embed."""
    tokens = _parse(text)
    for token in tokens:
        if token.type.startswith("heading"):
            # There are only two sizes of heading: `#` gives h3, and `##` or more gives h4.
            token.tag = "h3" if token.tag == "h1" else "h4"
        elif token.type == "list_item_open" and token.info:
            # `info` is a numbered item's number as written. Keep it, so that an agenda with the
            # items 1, 2 and 5 is not renumbered.
            token.attrSet("value", token.info)
    return _render(tokens)


@lru_cache(maxsize=256)
def format_links(text: str) -> Formatted:
    """Like `format_text`, but with only paragraphs, line breaks and links, for a public page."""
    return _render(FLAT_MARKDOWN.parse(_mark_urls(text)))


def _render(tokens: list[Token]) -> Formatted:
    plain = "\n\n".join(map(_as_plain, SyntaxTreeNode(tokens).children))
    return Formatted(plain, MARKDOWN.renderer.render(tokens, MARKDOWN.options, {}))


def _as_plain(node: SyntaxTreeNode) -> str:
    """Render a node and its children as plain text."""
    cooperative_yield()
    if node.type in ("softbreak", "hardbreak"):
        return "\n"
    separator = "\n" if node.type in ("bullet_list", "ordered_list", "list_item") else ""
    text_of_children = separator.join(_as_plain(child) for child in node.children)
    text = text_of_children or node.content
    if node.type == "heading":
        return f"{text}\n{'-' * len(text)}"
    if node.type == "list_item":
        # For the item "3. Budget", `info` is "3" and `markup` is ".". A bullet has no `info`.
        marker = f"{node.info}{node.markup} " if node.info else "- "
        return marker + indent(text, " " * len(marker)).lstrip()
    if node.type == "link" and node.markup != "autolink":
        address = str(node.attrs["href"]).removeprefix("mailto:")
        return text if text == address else f"{text} ({address})"
    return text
