"""Converts the officers' and members' guides in `docs/` into the files that "Help" shows.

An installation does not contain `docs/`, so each language gets a file in `web/help/`. In every
language, a section is named after its English heading, as in `officers/fees#record-a-payment`.
"""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import unquote

from markdown_it import MarkdownIt
from markdown_it.tree import SyntaxTreeNode

PROJECT = Path(__file__).resolve().parents[2]
GUIDES = ("officers.md", "officers/*.md", "year.md", "first-day.md", "members.md")
TRANSLATION = re.compile(r"^\*\[.+\]\((.+\.md)\)\*$", re.MULTILINE)
"""The line that links a guide to its translation, which is in a folder named after the language."""
HEADING = re.compile(r"^(#+) (.+)$", re.MULTILINE)

Names = dict[tuple[Path, str], str]
"""The sections' names, by file and anchor. The anchor of a file's first section is empty."""


def generate(project: Path = PROJECT) -> dict[Path, str]:
    """Return each language's file by its path. It has one line for each section."""
    docs = project / "docs"
    names = _name_sections(docs)
    parser = MarkdownIt("js-default")
    lines: dict[str, list[str]] = {}
    for language, path, _ in _list_guides(docs):
        text = TRANSLATION.sub("", path.read_text("utf-8"))
        sections = re.split(r"\n(?=#+ )", text)
        for anchor, section in zip(_read_anchors(path), sections, strict=True):
            nodes = _convert(SyntaxTreeNode(parser.parse(section)), path, names)
            content = json.dumps(nodes, ensure_ascii=False, separators=(",", ":"))
            lines.setdefault(language, []).append(f'"{names[path, anchor]}":{content}')
    return {
        Path(f"web/help/{language}.json"): "{\n" + ",\n".join(language_lines) + "\n}\n"
        for language, language_lines in lines.items()
    }


def missing_sections(project: Path = PROJECT) -> list[str]:
    """Report translations whose sections differ. If none do, report broken help links."""
    docs = project / "docs"
    if differences := [
        f"{path.relative_to(project)} needs the same sections as {english.relative_to(project)}"
        for _, path, english in _list_guides(docs)
        if [*_read_anchors(path).values()] != [*_read_anchors(english).values()]
    ]:
        return differences
    named = re.findall(r'help: "([^"]*)"', (project / "web/routes.js").read_text("utf-8"))
    return [
        f"web/routes.js: no guide has the section {name}. Name a heading of an English guide."
        for name in sorted(set(named) - set(_name_sections(docs).values()))
    ]


def _list_guides(docs: Path) -> Iterator[tuple[str, Path, Path]]:
    """Yield each guide's language, its path, and the path of its English version."""
    for pattern in GUIDES:
        for english in sorted(docs.glob(pattern)):
            yield "en", english, english
            for link in TRANSLATION.findall(english.read_text("utf-8")):
                path = (english.parent / link).resolve()
                yield path.relative_to(docs).parts[0], path, english


def _read_anchors(path: Path) -> dict[str, int]:
    """Return the level of each heading, by its anchor."""
    levels = {"": 1}
    for marks, heading in HEADING.findall(path.read_text("utf-8"))[1:]:
        levels[re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")] = len(marks)
    return levels


def _name_sections(docs: Path) -> Names:
    names = {}
    for _, path, english in _list_guides(docs):
        guide = english.relative_to(docs).with_suffix("").as_posix()
        for own, anchor in zip(_read_anchors(path), _read_anchors(english), strict=True):
            names[path, own] = f"{guide}#{anchor}" if anchor else guide
    return names


def _convert(node: SyntaxTreeNode, path: Path, names: Names) -> list[object]:
    """Return a node as texts and lists `[tag, children]`, since the pages may not parse HTML.

    A link to a guide also has its section's name. Other links become text, and pictures are left
    out, because the reader has the screen itself.
    """
    children = [
        converted_node for child in node.children for converted_node in _convert(child, path, names)
    ]
    match node.type:
        case "image":
            return []
        case "text":
            return [node.content] if node.content else []
        case "softbreak":
            return [" "]
        case "code_inline" | "code_block" | "fence":
            return [["code", [node.content]]]
        case "link":
            file, _, anchor = unquote(str(node.attrs["href"])).partition("#")
            name = names.get(((path.parent / (file or path.name)).resolve(), anchor))
            return [["a", children, name]] if name else children
        case "root" | "inline":
            return children
        case "paragraph" if node.hidden or not children:
            return children
    return [[node.tag, children]]
