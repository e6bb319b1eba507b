"""Other people's tools accept the OpenAPI documents, and the clients that they generate work."""

import csv
import json
import re
import subprocess
import sys
from collections.abc import Iterator
from datetime import timedelta
from importlib import import_module
from pathlib import Path
from typing import Any
from uuid import uuid4

import orjson
import pytest

from infra.config import SERVICES
from infra.localisation import clock
from infra.transport.http.openapi_examples import read_examples
from tests.conftest import System
from tests.support.api_documents import full_document
from tests.support.calling_guide import examples
from tests.support.process import PROJECT
from tests.support.workbooks import cells

pytestmark = [pytest.mark.servers("node"), pytest.mark.extended]

NODE_TOOLS = PROJECT / "scripts" / "node" / "node_modules" / ".bin"
DOCUMENTS = [f"{service}{kind}.json" for service in SERVICES for kind in ("", "-full")]

TYPESCRIPT = """
import type { components, operations } from "./campaign";
import type { operations as metrics } from "./metrics";
type Json<Part extends { content: { "application/json": unknown } }> =
  Part["content"]["application/json"];

const report: Json<operations["log_conversation"]["requestBody"]> = TUTORIAL;
const batch: components["schemas"]["ConversationsBatch"] = { items: [report] };
// @ts-expect-error
const nonsense: components["schemas"]["ConversationsBatch"] = { items: [42] };
const withoutCount: typeof report = { unit: "1280", arena: "door", held_on: "2026-05-01" };

declare const board: Json<metrics["get_goals"]["responses"][200]>;
const key: string = board.goals[0].key;
declare const page: Json<operations["list_conversations"]["responses"][200]>;
const count: number = page.items[0].count;
const next: string | null = page.next;
"""

# Ajv and most other validators compile patterns with the flag `u`.
MATCH = """
const cases = JSON.parse(process.argv[1]);
console.log(JSON.stringify(cases.map(([pattern, text]) => new RegExp(pattern, "u").test(text))));
"""


def run_tool(folder: Path, *command: str | Path) -> str:
    """Run a tool and return all that it printed. It must succeed."""
    result = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout + result.stderr


@pytest.fixture(scope="module")
def folder(embedded: System, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A folder with the published document of each service, and the one with all operations."""
    folder = tmp_path_factory.mktemp("clients")
    for service in SERVICES:
        document = embedded.call("GET", service, "/openapi.json")
        (folder / f"{service}.json").write_bytes(document.content)
        (folder / f"{service}-full.json").write_bytes(orjson.dumps(full_document(service)))
    return folder


class Clients:
    """The generated Python clients, with a token for the whole party."""

    def __init__(self, system: System) -> None:
        self.system = system

    def call(self, operation: str, *path: Any, **arguments: Any) -> Any:
        """Call `service.tag.operation`, and return the response, which must be no error."""
        service, name = operation.split(".", 1)
        package = import_module(f"{service}_client")
        with package.AuthenticatedClient(self.system.url(service), self.system.token()) as client:
            module = import_module(f"{service}_client.api.{name}")
            response = module.sync_detailed(*path, client=client, **arguments)
        assert response.status_code in (200, 201), response.content
        return response.parsed

    def models(self, service: str) -> Any:
        return import_module(f"{service}_client.models")


@pytest.fixture(scope="module")
def clients(embedded: System, folder: Path) -> Iterator[Clients]:
    """Generate a Python client for each service. A warning is an error."""
    # The hooks only format the code.
    (folder / "generator.yaml").write_text("post_hooks: []", "utf-8")
    generate = (sys.executable, "-m", "openapi_python_client", "generate", "--fail-on-warning")
    for service in SERVICES:
        files = (f"--path={service}.json", f"--output-path={service}_client")
        run_tool(folder, *generate, "--meta=none", "--config=generator.yaml", *files)
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(folder)
        yield Clients(embedded)


@pytest.fixture
def unit(clients: Clients) -> str:
    """A new unit, whose goals no other test changes."""
    models = clients.models("membership")
    code = f"client-{uuid4().hex[:8]}"
    body = {"code": code, "name": "Klienten", "kind": "association", "parent": "1280"}
    clients.call("membership.units.register_unit", body=models.UnitRequest.from_dict(body))
    clients.system.settle()
    return code


def test_spectral_finds_no_error_or_warning(folder: Path) -> None:
    # The contact is whoever runs the installation.
    rules = {"extends": "spectral:oas", "rules": {"info-contact": "off"}}
    (folder / ".spectral.json").write_text(json.dumps(rules), "utf-8")
    run_tool(folder, NODE_TOOLS / "spectral", "lint", "--fail-severity=warn", *DOCUMENTS)


def test_patterns_mean_the_same_in_javascript(folder: Path) -> None:
    texts = {service: (folder / f"{service}-full.json").read_text("utf-8") for service in SERVICES}
    quoted = re.findall(r'"pattern":("(?:[^"\\]|\\.)*")', "".join(texts.values()))
    patterns = set(map(json.loads, quoted))
    samples = ("skola", "vård och omsorg", "a@b.se", "070-123 45 67", "19800102-1230", "! a@b.se !")
    cases = [(pattern, text) for pattern in patterns for text in samples]

    matches = json.loads(run_tool(folder, "node", "--eval", MATCH, json.dumps(cases)))

    assert matches == [bool(re.fullmatch(pattern, text)) for pattern, text in cases]
    member = json.loads(texts["membership"])["components"]["schemas"]["MemberRequest"]
    assert matches[cases.index((member["properties"]["email"]["pattern"], "a@b.se"))]


def test_tutorial_request_compiles_with_generated_types(folder: Path) -> None:
    for service in SERVICES:
        tool = NODE_TOOLS / "openapi-typescript"
        printed = run_tool(folder, tool, f"{service}.json", "--output", f"{service}.ts")
        assert len(printed.splitlines()) == 2, f"more than its name and the result: {printed}"
    tutorial = (PROJECT / "docs" / "tutorial.md").read_text("utf-8")
    request = re.findall(r"/conversations \\.*?--data '(.*?)'", tutorial, re.DOTALL)[0]
    (folder / "caller.ts").write_text(TYPESCRIPT.replace("TUTORIAL", request), "utf-8")
    sources = [f"{name}.ts" for name in ("caller", *SERVICES)]
    run_tool(folder, NODE_TOOLS / "tsc", "--strict", "--noEmit", "--lib", "es5", *sources)


def test_python_client_counts_join_conversation_and_course(clients: Clients, unit: str) -> None:
    membership, campaign, training = map(clients.models, ("membership", "campaign", "training"))
    today = clock.today()
    person = membership.MemberRequest(
        name="Åsa Öberg",
        unit=unit,
        joined_on=today.isoformat(),
        source=membership.MemberRequestSource.DIGITAL,
    )
    member = clients.call("membership.members.join", body=person)
    door = campaign.ConversationRequestArena.DOOR
    report = campaign.ConversationRequest(unit=unit, arena=door, held_on=today, count=3)
    clients.call("campaign.conversations.log_conversation", body=report)
    batch = campaign.ConversationsBatch(items=[report])
    assert clients.call("campaign.conversations.log_conversations", body=batch).created == 1
    clients.system.settle()
    plan = {"unit": unit, "title": "Grunderna", "kind": "member_education", "always_open": True}
    course = clients.system.call("POST", "training", "/courses", plan).json()
    completion = training.CompletionRequest(member_id=member.id, completed_on=today)
    clients.call("training.sessions.complete_course", course["id"], body=completion)
    clients.system.settle()

    board = clients.call("metrics.goals.get_goals", unit=unit)

    values = {goal.key: goal.value for goal in board.goals}
    assert values["members_recruited"] == 1
    assert values["conversations"] == 6
    obligations = clients.call("training.obligations.list_obligations", unit=unit).items
    assert [obligation.kind for obligation in obligations if obligation.status == "met"] == [
        "member_education"
    ]


def test_python_client_plans_changes_and_lists_activities(clients: Clients, unit: str) -> None:
    models = clients.models("campaign")
    example = read_examples("services.campaign")["plan_activity"]["body"]
    request = models.ActivityRequest.from_dict(example | {"id": str(uuid4()), "unit": unit})
    activity = clients.call("campaign.activities.plan_activity", body=request)
    change = models.ActivityChange(place="Örtagården")
    clients.call("campaign.activities.change_activity", activity.id, body=change)

    [listed] = clients.call("campaign.activities.list_activities", unit=unit).items

    assert listed.place == "Örtagården"
    assert listed.starts_at == request.starts_at


def test_python_client_returns_exports_and_feed(clients: Clients, unit: str) -> None:
    models = clients.models("campaign")
    door = models.ConversationRequestArena.DOOR
    day = clock.today() - timedelta(days=1)
    report = models.ConversationRequest(unit=unit, arena=door, held_on=day)
    head = clients.call("campaign.events.list_events", limit=1).head
    logged = str(clients.call("campaign.conversations.log_conversation", body=report).id)
    clients.system.settle()

    table = clients.call("campaign.conversations.export_conversations", unit=unit)
    book = clients.call("campaign.conversations.export_conversation_workbook", unit=unit)
    feed = clients.call("campaign.events.list_events", after=head)

    assert [row["id"] for row in csv.DictReader(table.splitlines())] == [logged]
    assert [row[0] for row in cells(book.payload.read())] == ["id", logged]
    assert f"conversation/{logged}" in [event.subject for event in feed.items]


@pytest.mark.usefixtures("clients")
def test_guide_example_works_with_python_client(
    embedded: System, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("CAMPAIGN_URL", embedded.url("campaign"))
    monkeypatch.setenv("TOKEN", embedded.token("campaign:write", "1280"))
    script, output = examples("python", "generated")
    exec(script, {})
    assert re.fullmatch(output, capsys.readouterr().out.strip())
