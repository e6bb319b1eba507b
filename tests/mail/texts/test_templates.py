import pytest
from jinja2 import meta

from infra.core.errors import Invalid, NotFound
from infra.database import Database
from services.mail.texts import templates
from services.mail.texts.kinds import KINDS
from services.mail.texts.templates import BUILT_IN, ENVIRONMENT, TemplatePatch, find_fault


@pytest.mark.parametrize("kind", templates.REPLACEABLE)
def test_built_in_template_is_valid(kind: str) -> None:
    variables = KINDS[kind].own_template_variables
    assert [find_fault(source, variables) for source in BUILT_IN["sv"][kind]] == [None, None]


def test_english_templates_use_the_same_variables() -> None:
    def variables(language: str) -> dict[str, set[str]]:
        return {
            kind: meta.find_undeclared_variables(ENVIRONMENT.parse("".join(wording)))
            for kind, wording in BUILT_IN[language].items()
        }

    assert variables("en") == variables("sv")


def test_replacing_one_language_leaves_the_other(database: Database) -> None:
    request = TemplatePatch(subject="Hi", text="{{ text }}")
    with database.transaction() as session:
        templates.replace_template(session, "mailing", "en", request)
        assert not templates.describe_template(session, "mailing", "sv").is_replaced
        templates.reset_template(session, "mailing", "sv")
        assert templates.template_for(session, "mailing", "en").subject == "Hi"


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
            templates.replace_template(
                session, "seat", "sv", TemplatePatch(subject="Hej", text=text)
            )
        assert templates.template_for(session, "seat", "sv") == BUILT_IN["sv"]["seat"]
    assert [*error.value.errors] == ["text"]


def test_template_can_be_replaced_and_reset(database: Database) -> None:
    request = TemplatePatch(subject="Hej {{ first_name }}", text="{{ text }}\n\n/{{ unit }}")
    with database.transaction() as session:
        templates.replace_template(session, "mailing", "sv", request)
        assert templates.describe_template(session, "mailing", "sv").preview.subject == "Hej Maja"
        templates.reset_template(session, "mailing", "sv")
        assert not templates.describe_template(session, "mailing", "sv").is_replaced


def test_mailing_template_must_include_text() -> None:
    with pytest.raises(Invalid) as error:
        templates.preview_template("mailing", "sv", TemplatePatch(subject="Hej", text="Hej"))
    assert "{{ text }}" in error.value.errors["text"][0]


@pytest.mark.parametrize(
    "kind", ["consultation", "panel", *(name for name, kind in KINDS.items() if kind.is_security)]
)
def test_template_with_secret_cannot_be_replaced(kind: str) -> None:
    with pytest.raises(NotFound):
        templates.preview_template(kind, "sv", TemplatePatch(subject="Hej", text="{{ text }}"))


def test_welcome_template_must_include_introduction_link() -> None:
    with pytest.raises(Invalid) as error:
        templates.preview_template("welcome", "sv", TemplatePatch(subject="Hej", text="Hej"))
    assert "{{ introduction_link }}" in error.value.errors["text"][0]
    fault = error.value.document()["faults"]["text"]
    assert fault["code"] == "missing"
    assert fault["name"] == "introduction_link"


def test_changing_the_subject_keeps_the_text_and_can_be_undone(database: Database) -> None:
    built_in = BUILT_IN["sv"]["mailing"]
    with database.transaction() as session:
        for change in (TemplatePatch(text="{{ text }}!"), TemplatePatch(subject="Hej")):
            templates.replace_template(session, "mailing", "sv", change)
        assert templates.template_for(session, "mailing", "sv") == ("Hej", "{{ text }}!")
        templates.replace_template(session, "mailing", "sv", TemplatePatch(**built_in._asdict()))
        assert session.get(templates.Template, ("mailing", "sv")) is None
