"""The built-in templates and the party's own, rendered in Jinja's sandbox.

The sandbox limits neither time nor memory, so a template may use only variables and conditions.
"""

import re
import tomllib
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from functools import lru_cache
from importlib.resources import files
from typing import Annotated, NamedTuple

import jinja2
import structlog
from jinja2 import nodes
from jinja2.sandbox import ImmutableSandboxedEnvironment
from sqlalchemy import String, delete, types
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.contracts.languages import DEFAULT_LANGUAGE, LANGUAGES, Language
from infra.core.errors import Invalid, NotFound
from infra.database import Base, upsert_all
from infra.localisation.texts import CATALOGUES
from infra.programme.current import PROGRAMME
from infra.programme.names import fill_names
from infra.validation.fields import ChoiceField, Text
from infra.validation.schema import UNSET, provided_fields
from services.mail.messages.models import MAX_KIND_LENGTH
from services.mail.texts.kinds import KINDS, names_where

log = structlog.get_logger(__name__)

_EXAMPLE_LINKS = {
    "introduction_link": "https://party.example/me/introduction" if PROGRAMME.introduction else "",
    "signup_link": "https://party.example/me/calendar",
    "withdraw_link": "https://party.example/me/calendar",
    "contact_address": "hello@party.example",
    "payment_link": "https://pay.example/fee",
    "overview_link": "https://party.example/",
}
EXAMPLES = {
    language: texts["mail_examples"] | _EXAMPLE_LINKS for language, texts in CATALOGUES.items()
}

REPLACEABLE = names_where(lambda kind: len(kind.own_template_variables) > 0)
"""The kinds of message that the party may reword. None has a secret link or security warning."""


class Template(Base):
    """The party's own text for a kind of message in one language, in Jinja's syntax."""

    __tablename__ = "mail_template"

    kind: Mapped[str] = mapped_column(String(MAX_KIND_LENGTH), primary_key=True)
    language: Mapped[str] = mapped_column(String(2), primary_key=True)
    subject: Mapped[str] = mapped_column(String(200))
    text: Mapped[str] = mapped_column(types.Text)


@dataclass(frozen=True, kw_only=True)
class LanguageQuery:
    language: Language = DEFAULT_LANGUAGE


@dataclass(frozen=True, kw_only=True)
class TemplateRequest:
    """A mail template, which may use `{{ variables }}` and `{% if variable %}…{% endif %}`."""

    subject: str
    text: Annotated[str, Text(max_length=10_000)]


@dataclass(frozen=True, kw_only=True)
class TemplatePatch:
    """A partial update of a mail template. Omitted fields are left unchanged."""

    subject: str = UNSET
    text: Annotated[str, Text(max_length=10_000)] = UNSET


@dataclass(frozen=True, kw_only=True)
class Preview:
    """A template, rendered with invented values."""

    subject: Annotated[str, Text(max_length=10_000)]
    text: Annotated[str, Text(max_length=100_000)]


@dataclass(frozen=True, kw_only=True)
class TemplateResponse(TemplateRequest):
    kind: Annotated[str, ChoiceField(*REPLACEABLE)]
    language: Language
    variables: list[str]
    is_replaced: bool
    preview: Preview


@dataclass(frozen=True, kw_only=True)
class TemplatesResponse:
    items: list[TemplateResponse]


ENVIRONMENT = ImmutableSandboxedEnvironment()
ALLOWED = (nodes.Output, nodes.TemplateData, nodes.Name, nodes.If, nodes.Not, nodes.And, nodes.Or)
MAX_VARIABLES = 50


class Wording(NamedTuple):
    """A subject and a plain text, as templates or rendered."""

    subject: str
    text: str


class Fault(NamedTuple):
    """An error in a template, which the web page describes from `code` and `line`.

    Only the code `missing` has a `name`, which is the required variable that the template lacks.
    """

    code: str
    message: str
    line: int | None = None
    name: str | None = None


def _read_built_in(language: Language) -> dict[str, Wording]:
    source = (files("services.mail.texts") / f"data/{language}.toml").read_text("utf-8")
    if PROGRAMME.introduction is None:
        # Remove the passages about the digital introduction. They must contain no nested `if`.
        source = re.sub(r"(?s){% if introduction_link %}.*?{% endif %}", "", source)
    return {
        kind: Wording(*(fill_names(texts[part], PROGRAMME, language) for part in Wording._fields))
        for kind, texts in tomllib.loads(source).items()
    }


BUILT_IN = {language: _read_built_in(language) for language in LANGUAGES}


@lru_cache(maxsize=128)
def find_fault(source: str, variables: Collection[str]) -> Fault | None:
    """Return the template's first error and its remedy, or None."""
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


def render(template: Wording, values: Mapping[str, str | bool]) -> Wording:
    """Render a valid template. The subject becomes one line, and missing values are empty."""
    subject, text = (_compile(source).render(values) for source in template)
    text = re.sub(r"\n{3,}", "\n\n", "\n".join(text.splitlines()))
    return Wording(" ".join(subject.split()), text.strip())


@lru_cache(maxsize=128)
def _compile(source: str) -> jinja2.Template:
    return ENVIRONMENT.from_string(source)


EMPTY = Fault("empty", "The result is empty. Write something outside the conditions.")
REQUIRED = {
    "text": "Add {{ text }}, where the sender's own words go.",
    "introduction_link": "Add {{ introduction_link }}, since a welcome counts as an offer of it.",
}


def template_for(session: Session, kind: str, language: Language) -> Wording:
    """Return the party's own template if it has a valid one, and otherwise the built-in one."""
    stored = session.get(Template, (kind, language)) if kind in REPLACEABLE else None
    if stored is None:
        return BUILT_IN[language][kind]
    template = Wording(stored.subject, stored.text)
    if any(find_fault(source, KINDS[kind].own_template_variables) for source in template):
        log.warning("template_ignored", kind=kind)
        return BUILT_IN[language][kind]
    return template


def describe_template(session: Session, kind: str, language: Language) -> TemplateResponse:
    template = template_for(session, kind, language)
    return TemplateResponse(
        kind=kind,
        language=language,
        subject=template.subject,
        text=template.text,
        variables=[*KINDS[kind].own_template_variables],
        is_replaced=template != BUILT_IN[language][kind],
        preview=Preview(**render(template, EXAMPLES[language])._asdict()),
    )


def preview_template(kind: str, language: Language, request: TemplateRequest) -> Preview:
    """Render a template with invented values. Raises Invalid if it is broken."""
    _check_replaceable(kind)
    variables = KINDS[kind].own_template_variables
    faults = {name: find_fault(source, variables) for name, source in vars(request).items()}
    _refuse({name: fault for name, fault in faults.items() if fault})
    preview = render(Wording(request.subject, request.text), EXAMPLES[language])
    _refuse({name: EMPTY for name, rendered in preview._asdict().items() if not rendered})
    # The template prints a required variable if that variable's invented value is in the preview.
    for name, remedy in REQUIRED.items():
        if name in variables and EXAMPLES[language][name] not in preview.text:
            _refuse({"text": Fault("missing", remedy, name=name)})
    return Preview(**preview._asdict())


def replace_template(
    session: Session, kind: str, language: Language, request: TemplatePatch
) -> None:
    """Change a template's subject or text. One that equals the built-in template is not stored."""
    _check_replaceable(kind)
    session.get(Template, (kind, language), with_for_update=True)
    wording = template_for(session, kind, language)._replace(**provided_fields(request))
    if _is_built_in(wording, kind, language):
        reset_template(session, kind, language)
        return
    parts = wording._asdict()
    preview_template(kind, language, TemplateRequest(**parts))  # Refuses a broken template.
    upsert_all(session, Template, [{"kind": kind, "language": language, **parts}], overwrite=parts)


def _is_built_in(wording: Wording, kind: str, language: Language) -> bool:
    built_in = BUILT_IN[language][kind]
    return [part.strip() for part in wording] == [part.strip() for part in built_in]


def reset_template(session: Session, kind: str, language: Language) -> None:
    _check_replaceable(kind)
    session.execute(delete(Template).where(Template.kind == kind, Template.language == language))


def _refuse(faults: dict[str, Fault]) -> None:
    """Raise Invalid if a template has faults. The response's `faults` lists them by field."""
    if faults:
        errors = {name: [fault.message] for name, fault in faults.items()}
        problem = Invalid("The template is broken.", errors)
        problem.more["faults"] = {name: fault._asdict() for name, fault in faults.items()}
        raise problem


def _check_replaceable(kind: str) -> None:
    if kind not in REPLACEABLE:
        raise NotFound(f"There is no such template to replace. Use {', '.join(REPLACEABLE)}.")


def with_payment_link(text: str, link: str, language: Language) -> str:
    """Add the link to a rendered text, if the party's own template has left it out."""
    label = CATALOGUES[language]["public_pages"]["join.pay"]
    return text if link in text else f"{text}\n\n{label}:\n{link}"
