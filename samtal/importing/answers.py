"""Prints an import's questions and warnings, and checks the operator's answers."""

import shlex
from collections.abc import Mapping, Sequence

import click

from samtal.client import Client, Json, Unreachable

WRONG_COLUMN = "  Most rows have this fault, so a column is probably the wrong one. See --columns."


def parse_answers(options: Sequence[str]) -> dict[str, str]:
    if not all("=" in option for option in options):
        raise click.ClickException("Write --answer as QUESTION=CHOICE, such as roles=invite.")
    return dict(option.rsplit("=", 1) for option in options)


def describe_findings(findings: Sequence[Json]) -> list[str]:
    lines = []
    for finding in findings:
        examples = [f"{example['text']} ({example['rows']})" for example in finding["examples"]]
        if finding["more_examples"]:
            examples.append(f"and {finding['more_examples']} more")
        title = finding["title"] + (f": {'; '.join(examples)}" if examples else "")
        title += "" if title.endswith("?") else "."
        lines.append(f"{finding['kind'].capitalize()}: {title} {finding['about']}".rstrip())
        labels = {choice["value"]: _describe_choice(choice) for choice in finding["choices"]}
        if finding["is_open"]:
            lines += [f"  {_flag(finding, value)}  {label}" for value, label in labels.items()]
        elif labels:
            chosen = labels.pop(finding["answer"])
            otherwise = f" Otherwise: {_flag(finding, '|'.join(labels))}"
            lines.append(f"  {chosen}{otherwise if labels else ''}")
        if finding["is_wrong_column"]:
            lines.append(WRONG_COLUMN)
    return lines


def _describe_choice(choice: Json) -> str:
    return f"{choice['label']}. {choice['consequence'] or ''}".rstrip()


def _flag(question: Json, answer: str) -> str:
    return "--answer " + shlex.quote(f"{question['key']}={answer}")


def ask_open_questions(findings: Sequence[Json], *, is_terminal: bool) -> dict[str, str]:
    """Prompt for the answers that have no safe default. Without a terminal, stop the command."""
    questions = [finding for finding in findings if finding["is_open"]]
    if not is_terminal:
        advice = "Nothing was changed. Run the command again with one --answer for each question."
        lines = ["The file cannot be imported without answers.", *describe_findings(questions)]
        raise click.ClickException("\n".join([*lines, advice]))
    answers = {}
    for question in questions:
        click.echo("\n".join(describe_findings([question])))
        choices = click.Choice([choice["value"] for choice in question["choices"]])
        answers[question["key"]] = click.prompt("Answer", type=choices)
    return answers


def check_answers(findings: Sequence[Json], answers: Mapping[str, str]) -> None:
    """Raise ClickException if an `--answer` is not one of the choices of the import's question."""
    for finding in findings:
        if answers.get(finding["key"], finding["answer"]) != finding["answer"]:
            choices = ", ".join(choice["value"] for choice in finding["choices"])
            raise click.ClickException(f"--answer {finding['key']}: Choose one of: {choices}.")


def has_single_sign_on(client: Client) -> bool:
    """Whether single sign-on is set up, which lets imported officers sign in with no invitation."""
    try:
        return bool(client.get("access", "/sign-in")["has_single_sign_on"])
    except Unreachable:
        return client.settings.openid_client is not None
