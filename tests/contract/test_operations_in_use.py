"""A page or a command uses every internal operation. Documents, the demo and tests do not count."""

import re
from collections.abc import Iterator

import pytest

from infra.config import SERVICES
from infra.localisation.texts import ADDRESSES
from infra.transport.api.declaration import PATH_VARIABLE
from infra.transport.http.openapi import list_routes
from samtal.installation.run import service_class
from tests.conftest import System
from tests.samtal.in_process import operate
from tests.support.branches import unused_branch
from tests.support.calling_guide import examples
from tests.support.process import PROJECT

REASONS = {
    "Prometheus polls it.": ["GET /prometheus"],
    "Callers read the reference there.": ["GET /docs", "GET /docs/{}", "GET /openapi.json"],
    "A calendar program subscribes to it.": ["campaign GET /units/{}/calendar.ics"],
    "The browser loads the application from it.": ["access GET /web/{}", "access GET /covers/{}"],
    "A response has the picture's URL.": [
        "campaign GET /activities/{}/picture/{}",
        "membership GET /petitions/{}/picture/{}",
        "membership GET /units/{}/picture/{}",
    ],
    "Visitors open the public pages.": [
        "access GET /logo",
        *(f"access GET {ADDRESSES[page]}" for page in ("meet", "join")),
        *(f"access GET {ADDRESSES[page]}/{{}}" for page in ("meet", "join", "petition")),
    ],
    "The single sign-on provider redirects to it.": ["access GET /sign-in/callback"],
    "Other systems get their tokens there.": ["access POST /oauth/token"],
    "A spreadsheet fetches it.": [
        "access GET /exports/goals.csv",
        "access GET /exports/goals.xlsx",
        "access GET /exports/goals/{}/series.csv",
    ],
    "A mail program follows `List-Unsubscribe`.": ["mail GET /unsubscribe"],
    "The demo assigns its areas with it.": ["campaign POST /areas/{}/assignments"],
    "A page or command builds the path.": [
        "POST /dead-letters/discard",
        "POST /dead-letters/retry",
        "membership POST /applications/{}/approve",
        "membership POST /applications/{}/decline",
    ],
}
"""Why an operation stays although no call is found. Without a service, it applies to all."""

ANY = "*"
METHODS = {"post": "POST", "put": "PUT", "patch": "PATCH", "remove": "DELETE"}
METHODS |= dict.fromkeys(("get", "getAll", "getBlob", "download", "get_once", "pages"), "GET")
SERVICE = "|".join(SERVICES)
PATH = r"(?P<path>/[^\"`?\s]*)"
CALLS = {
    # A page may keep a path in a variable, which hides the method.
    "web/**/*.js": rf"(?:(?P<verb>\w+)\(\s*)?[\"`]/(?P<service>{SERVICE}){PATH}",
    "samtal/**/*.py": rf"\.(?P<verb>\w+)\(\s*(?:\"(?P<service>{SERVICE})\"|[\w.]+), f?\"{PATH}",
}
"""For each group of files, what a call looks like."""

VALUE = re.compile(r"\$?\{[^}]*\}")
"""A placeholder for a path value."""


def find_calls() -> Iterator[tuple[str, str, str]]:
    """Yield the service, method and path of each call. What cannot be told is `ANY`."""
    for files, pattern in CALLS.items():
        for file in PROJECT.glob(files):
            if file.relative_to(PROJECT).parts[:2] in (("web", "lib"), ("samtal", "demo")):
                continue
            for call in re.finditer(pattern, file.read_text("utf-8")):
                method = METHODS.get(call["verb"], ANY)
                yield call["service"] or ANY, method, VALUE.sub("{}", call["path"])


def find_uncalled() -> Iterator[str]:
    calls = set(find_calls())
    for service in SERVICES:
        for _, route in list_routes(service_class(service)):
            path = PATH_VARIABLE.sub("{}", route.url)
            ways = {(name, verb, path) for name in (service, ANY) for verb in (route.method, ANY)}
            if not route.in_stable_api and not ways & calls:
                yield f"{service} {route.method} {path}"


def test_every_internal_operation_is_called_or_has_a_reason() -> None:
    explained = {name for names in REASONS.values() for name in names}
    uncalled = {name: {name, name.partition(" ")[2]} for name in find_uncalled()}

    unused = [name for name, spellings in uncalled.items() if not spellings & explained]
    assert not unused, (
        f"Use these in a page or a command, make them stable or remove them: {unused}"
    )
    needless = explained.difference(*uncalled.values())
    assert not needless, f"Remove these from REASONS: {needless}"


def test_examples_for_other_systems_print_documented_output(
    embedded: System, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    unit = unused_branch()
    scopes = "membership:prospect membership:read membership:join campaign:write"
    add = ("connection", "add", "examples", "--scope", scopes, "--unit", unit)
    for line in operate(embedded.running["access"], *add).stdout.splitlines():
        monkeypatch.setenv(*line.split("=", 1))
    monkeypatch.setenv("GATEWAY_URL", embedded.url("access"))
    script, output = (text.replace("1280", unit) for text in examples("python", "requests"))

    exec(script, {})

    assert re.fullmatch(output, capsys.readouterr().out.strip())
