import pytest

from infra.database import Database
from infra.errors import Invalid, NotFound
from services.mail.messages.kinds import KINDS
from services.mail.templates import use_cases
from services.mail.templates.rendering import BUILT_IN, find_fault
from services.mail.templates.schemas import TemplateRequest
from services.mail.templates.variables import VARIABLES


@pytest.mark.parametrize("kind", [name for name, kind in KINDS.items() if not kind.is_security])
def test_built_in_template_is_sound(kind: str) -> None:
    assert [find_fault(source, VARIABLES[kind]) for source in BUILT_IN[kind]] == [None, None]


@pytest.mark.parametrize(
    "text",
    [
        "{{ title",
        "{% if title %}Hej",
        "{{ answer_link }}",
        "{{ title.__class__.__mro__ }}",
        "{{ 'x' * 10 ** 10 }}",
        "{% for i in range(99999) %}x{% endfor %}",
        "{{ title | center(1000000000) }}",
        "{% include 'secrets.json' %}",
        "{{ details }}" * 700,
        "{% if title %}" * 300 + "{% endif %}" * 300,
        "{{ " + "(" * 4000 + " }}",
        "{% if not title %}Hej{% endif %}",
    ],
    ids=range(12),
)
def test_broken_or_dangerous_template_is_refused(database: Database, text: str) -> None:
    with database.transaction() as session:
        with pytest.raises(Invalid) as error:
            use_cases.replace_template(session, "seat", TemplateRequest(subject="Hej", text=text))
        assert use_cases.template_for(session, "seat") == BUILT_IN["seat"]
    assert [*error.value.errors] == ["text"]


def test_template_can_be_replaced_and_reset(database: Database) -> None:
    request = TemplateRequest(subject="Hej {{ first_name }}", text="{{ text }}\n\n/{{ unit }}")
    with database.transaction() as session:
        use_cases.replace_template(session, "mailing", request)
        assert use_cases.describe_template(session, "mailing").preview.subject == "Hej Maja"
        use_cases.reset_template(session, "mailing")
        assert not use_cases.describe_template(session, "mailing").is_replaced


def test_mailing_template_must_keep_words_of_sender() -> None:
    with pytest.raises(Invalid) as error:
        use_cases.preview_template("mailing", TemplateRequest(subject="Hej", text="Hej"))
    assert "{{ text }}" in error.value.errors["text"][0]


@pytest.mark.parametrize(
    "kind", ["consultation", "panel", *(name for name, kind in KINDS.items() if kind.is_security)]
)
def test_template_with_secret_cannot_be_replaced(kind: str) -> None:
    with pytest.raises(NotFound):
        use_cases.preview_template(kind, TemplateRequest(subject="Hej", text="{{ text }}"))


def test_welcome_must_keep_the_introduction_it_offers() -> None:
    with pytest.raises(Invalid) as error:
        use_cases.preview_template("welcome", TemplateRequest(subject="Hej", text="Hej"))
    assert "{{ introduction_link }}" in error.value.errors["text"][0]
    fault = error.value.document()["faults"]["text"]
    assert (fault["code"], fault["name"]) == ("missing", "introduction_link")
