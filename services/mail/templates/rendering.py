"""Renders templates in Jinja's sandbox.

The sandbox limits neither time nor memory, so a template may use only variables and conditions.
"""

import re
import tomllib
from collections.abc import Collection, Mapping
from functools import lru_cache
from importlib.resources import files
from typing import NamedTuple

import jinja2
from jinja2 import nodes
from jinja2.sandbox import ImmutableSandboxedEnvironment

from infra.correspondence.languages import LANGUAGES, Language

ENVIRONMENT = ImmutableSandboxedEnvironment()
ALLOWED = (nodes.Output, nodes.TemplateData, nodes.Name, nodes.If, nodes.Not, nodes.And, nodes.Or)
MAX_VARIABLES = 50


class Wording(NamedTuple):
    """A subject and a plain text, as templates or rendered."""

    subject: str
    text: str


class Fault(NamedTuple):
    """What is wrong with a template. A page translates it by `code`, `line` and `name`."""

    code: str
    message: str
    line: int | None = None
    name: str | None = None


def _read_built_in(language: Language) -> dict[str, Wording]:
    source = (files("services.mail.templates") / f"data/{language}.toml").read_text("utf-8")
    return {kind: Wording(**wording) for kind, wording in tomllib.loads(source).items()}


BUILT_IN = {language: _read_built_in(language) for language in LANGUAGES}


@lru_cache(maxsize=128)
def find_fault(source: str, variables: Collection[str]) -> Fault | None:
    """Return what is wrong with a template and how to repair it, or None."""
    try:
        parts = list(ENVIRONMENT.parse(source).find_all(nodes.Node))
        for node in parts:
            if not isinstance(node, ALLOWED):
                return _in_line(
                    "forbidden", node.lineno, "uses more than variables and {% if %}. Remove that."
                )
            if isinstance(node, nodes.Name) and node.name not in variables:
                problem = f"has an unknown variable. Use {', '.join(variables)}."
                return _in_line("unknown", node.lineno, problem)
        if sum(isinstance(node, nodes.Name) for node in parts) > MAX_VARIABLES:
            return Fault("complicated", f"Use variables in at most {MAX_VARIABLES} places.")
        _compile(source)
    except jinja2.TemplateSyntaxError as error:
        return _in_line(
            "broken", error.lineno, "is broken. Close every {{ }} and {% if %}…{% endif %}."
        )
    except (RecursionError, SyntaxError, ValueError):
        return Fault("complicated", "The template is too complicated. Use fewer conditions.")
    return None


def _in_line(code: str, line: int, problem: str) -> Fault:
    return Fault(code, f"Line {line} {problem}", line)


def render(template: Wording, values: Mapping[str, str]) -> Wording:
    """Render a sound template. The subject becomes one line, and missing values are empty."""
    subject, text = (_compile(source).render(values) for source in template)
    text = re.sub(r"\n{3,}", "\n\n", "\n".join(text.splitlines()))
    return Wording(" ".join(subject.split()), text.strip())


@lru_cache(maxsize=128)
def _compile(source: str) -> jinja2.Template:
    return ENVIRONMENT.from_string(source)
