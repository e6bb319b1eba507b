"""Tests that the generated documents are up to date and complete."""

import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from samtal.catalogue import facts
from samtal.published import documents
from samtal.published.subscriptions import subscriptions
from tests.process import PROJECT

OBLIGATION_EVENTS = "services/training/obligations/events.py"


def test_asyncapi_lists_every_event_and_subscription() -> None:
    document = yaml.safe_load((PROJECT / "docs/asyncapi.yaml").read_text(encoding="utf-8"))
    types = {fact.type() for fact in facts()}
    assert set(document["channels"]) == set(document["components"]["messages"]) == types
    documented = {
        (each["tags"][0]["name"], each["channel"]["$ref"].rsplit("/", 1)[1])
        for each in document["operations"].values()
        if each["action"] == "receive"
    }
    assert documented == {(each.service, each.event_type) for each in subscriptions()}
    for reference in references(document):
        assert resolved(document, reference) is not None


def references(part: Any) -> list[str]:
    """Return every `$ref` in the document."""
    if isinstance(part, list):
        return [each for item in part for each in references(item)]
    if isinstance(part, dict):
        own = [part["$ref"]] if "$ref" in part else []
        return own + [each for item in part.values() for each in references(item)]
    return []


def resolved(document: Any, reference: str) -> Any:
    """Return the part of the document that a `$ref` points to."""
    for key in reference.removeprefix("#/").split("/"):
        document = document[key]
    return document


@pytest.fixture
def tree(tmp_path: Path) -> Path:
    """A temporary copy of the services and documents that tests can modify."""
    for name in ("services", "docs", "infra/deploy"):
        shutil.copytree(PROJECT / name, tmp_path / name)
    return tmp_path


def generate(root: Path, *options: str) -> tuple[int, str]:
    """Run scripts/generate-documents on `root` and return its exit status and output."""
    command = [sys.executable, str(PROJECT / "scripts/generate-documents"), *options, str(root)]
    environment = {"PYTHONPATH": f"{root}:{PROJECT}", "PATH": "/usr/bin:/bin"}
    result = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
    assert result.stderr == ""
    return result.returncode, result.stdout


def changed(root: Path, file: str, old: str, new: str) -> None:
    """Replace the first occurrence of `old` in the file with `new`."""
    text = (root / file).read_text(encoding="utf-8")
    assert old in text
    (root / file).write_text(text.replace(old, new, 1), encoding="utf-8")


@pytest.mark.long
def test_generated_documents_are_up_to_date() -> None:
    assert generate(PROJECT, "--check") == (0, "")


@pytest.mark.long
def test_documents_are_not_regenerated_after_breaking_change(tree: Path) -> None:
    changed(tree, OBLIGATION_EVENTS, "    on_time: bool | None = None\n", "")
    before = {path: path.read_bytes() for path in (tree / "docs").rglob("*") if path.is_file()}
    for options in (["--check"], []):
        status, output = generate(tree, *options)
        assert status == 1
        assert "training.obligation_opened.v1: on_time is gone. Put it back" in output
        assert "new version" in output
    after = {path: path.read_bytes() for path in (tree / "docs").rglob("*") if path.is_file()}
    assert after == before


@pytest.mark.long
def test_adding_field_requires_regenerating_documents(tree: Path) -> None:
    changed(
        tree,
        OBLIGATION_EVENTS,
        "    on_time: bool | None = None\n",
        "    on_time: bool | None = None\n    remote: bool | None = None\n",
    )
    status, output = generate(tree, "--check")
    assert status == 1
    assert "docs/events/training.obligation_met.v1.json is not current" in output
    assert output.endswith("Run: scripts/generate-documents\n")
    assert generate(tree)[0] == 0
    assert generate(tree, "--check") == (0, "")
    assert "remote" in documents.committed_schemas(tree)["training.obligation_met.v1"]["properties"]


@pytest.mark.long
def test_manually_edited_documents_are_reported_as_stale(tree: Path) -> None:
    names = {"docs/events.md", "docs/asyncapi.yaml", str(documents.DEFINITIONS)}
    for name in names:
        changed(tree, name, "campaign", "campaigns")
    status, output = generate(tree, "--check")
    assert status == 1
    *stale, last = output.splitlines()
    assert sorted(stale) == sorted(f"{name} is not current" for name in names)
    assert last == "Run: scripts/generate-documents"
