"""Renders the Markdown that officers write: only bold, italics, headings, lists, links."""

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
    (?<!\]\() (?<![<\[])  # not a link already
    https?:// (?: [^\s<>()\]] | \](?!\() | \([^\s<>()]*\) )+
    (?<![.,;:!?*"'”\]])   # the sentence's punctuation is no part of it
    """,
    re.VERBOSE,
)

DIVIDER = re.compile(r"^ *(?=(?:[-*+] +){2,}[-*+] *$)", re.MULTILINE)
"""Matches a line such as `- - - -`, which Markdown would otherwise parse as nested lists."""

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
    """Make links of `www.` and e-mail addresses, unless the text may be inside a link."""
    token = tokens[index]
    return escapeHtml(token.content) if token.level else re.sub(r"\S+", _link_word, token.content)


def _link_word(match: re.Match[str]) -> str:
    cooperative_yield()
    return urlize(match[0]) if len(match[0]) <= MAX_LINKED_WORD_LENGTH else escapeHtml(match[0])


def _take_turn(*_: object) -> bool:
    """A parser rule that matches nothing, and only lets other requests run during a long parse."""
    cooperative_yield()
    return False


MARKDOWN = _Markdown("zero", {"breaks": True})
MARKDOWN.enable(["heading", "list", "emphasis", "link", "autolink", "newline", "escape"])
MARKDOWN.add_render_rule("text", _render_text)
FLAT_MARKDOWN = _Markdown("zero").enable(["link", "autolink", "newline", "escape"])
for parser in (MARKDOWN, FLAT_MARKDOWN):
    parser.block.ruler.before("table", "take_turn", _take_turn)
    parser.inline.ruler.before("text", "take_turn", _take_turn)


def _mark_urls(text: str) -> str:
    # Without the brackets, underscores in a URL could turn into italics.
    return BARE_URL.sub(r"<\g<0>>", text)


def _parse(text: str) -> list[Token]:
    text = DIVIDER.sub(r"\\", _mark_urls(text))
    tokens = MARKDOWN.parse(text)
    levels = (
        nested_token.level for token in tokens for nested_token in (token, *(token.children or ()))
    )
    return FLAT_MARKDOWN.parse(text) if max(levels, default=0) > MAX_LEVEL else tokens


@lru_cache(maxsize=64)
def format_text(text: str) -> Formatted:
    """Render Markdown as an e-mail's plain text and as its HTML, which is safe to embed."""
    tokens = _parse(text)
    for token in tokens:
        if token.type.startswith("heading"):
            token.tag = "h3" if token.tag == "h1" else "h4"
        elif token.type == "list_item_open" and token.info:
            # An agenda keeps its numbers, also if it skips one.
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
    cooperative_yield()
    if node.type in ("softbreak", "hardbreak"):
        return "\n"
    is_block = node.type in ("bullet_list", "ordered_list", "list_item")
    text = ("\n" if is_block else "").join(map(_as_plain, node.children)) or node.content
    if node.type == "heading":
        return f"{text}\n{'-' * len(text)}"
    if node.type == "list_item":
        marker = f"{node.info}{node.markup} " if node.info else "- "
        return marker + indent(text, " " * len(marker)).lstrip()
    if node.type == "link" and node.markup != "autolink":
        address = str(node.attrs["href"]).removeprefix("mailto:")
        return text if text == address else f"{text} ({address})"
    return text
