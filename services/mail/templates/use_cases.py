import structlog
from sqlalchemy import delete
from sqlalchemy.orm import Session

from infra.correspondence.languages import Language
from infra.database import upsert_all
from infra.errors import Invalid, NotFound
from services.mail.templates.models import Template
from services.mail.templates.rendering import BUILT_IN, Fault, Wording, find_fault, render
from services.mail.templates.schemas import Preview, TemplateRequest, TemplateResponse
from services.mail.templates.variables import EXAMPLES, REPLACEABLE, VARIABLES

log = structlog.get_logger(__name__)

EMPTY = Fault("empty", "The result is empty. Write something outside the conditions.")
REQUIRED = {
    "text": "Add {{ text }}, where the sender's own words go.",
    "introduction_link": "Add {{ introduction_link }}, since a welcome counts as an offer of it.",
}


def template_for(session: Session, kind: str, language: Language) -> Wording:
    """Return the party's template, or the built-in one if it has none or a broken one."""
    stored = session.get(Template, (kind, language)) if kind in REPLACEABLE else None
    if stored is None:
        return BUILT_IN[language][kind]
    template = Wording(stored.subject, stored.text)
    if any(find_fault(source, VARIABLES[kind]) for source in template):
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
        variables=[*VARIABLES[kind]],
        is_replaced=template != BUILT_IN[language][kind],
        preview=Preview(**render(template, EXAMPLES[language])._asdict()),
    )


def preview_template(kind: str, language: Language, request: TemplateRequest) -> Preview:
    """Render a template with invented values. Raises Invalid if it is broken."""
    _check_replaceable(kind)
    faults = {name: find_fault(source, VARIABLES[kind]) for name, source in vars(request).items()}
    _refuse({name: fault for name, fault in faults.items() if fault})
    preview = render(Wording(request.subject, request.text), EXAMPLES[language])
    _refuse({name: EMPTY for name, rendered in preview._asdict().items() if not rendered})
    for name, remedy in REQUIRED.items():
        if name in VARIABLES[kind] and EXAMPLES[language][name] not in preview.text:
            _refuse({"text": Fault("missing", remedy, name=name)})
    return Preview(**preview._asdict())


def replace_template(
    session: Session, kind: str, language: Language, request: TemplateRequest
) -> None:
    preview_template(kind, language, request)
    row = {"kind": kind, "language": language, **vars(request)}
    upsert_all(session, Template, [row], "subject", "text")


def reset_template(session: Session, kind: str, language: Language) -> None:
    _check_replaceable(kind)
    session.execute(delete(Template).where(Template.kind == kind, Template.language == language))


def _refuse(faults: dict[str, Fault]) -> None:
    """Raise Invalid if there are any faults. The problem's `faults` has them by field."""
    if faults:
        errors = {name: [fault.message] for name, fault in faults.items()}
        problem = Invalid("The template is broken.", errors)
        problem.more["faults"] = {name: fault._asdict() for name, fault in faults.items()}
        raise problem


def _check_replaceable(kind: str) -> None:
    if kind not in REPLACEABLE:
        raise NotFound(f"There is no such template to replace. Use {', '.join(REPLACEABLE)}.")
