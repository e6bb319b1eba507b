"""Tests that scripts/check-web finds each kind of mistake, in a web folder of a few files."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from infra.core.error_codes import ERROR_CODES
from tests.support.process import PROJECT

pytestmark = [pytest.mark.servers("node"), pytest.mark.extended]

SWEDISH = """export default {
  "a.count": { one: "{count} person", other: "{count} personer" },
  "a.goal.doors": "Dörrar i {branch.this}",
  "a.hello": "Hej {name}",
  "a.swedish": "Bara här",
  "a.unused": "Oanvänd",
};
"""
ENGLISH = """export default {
  "a.count": { one: "One person", other: "{count} people" },
  "a.goal.doors": "Doors of the branch",
  "a.hello": "Hello {who}",
  "a.unused": "Unused",
};
"""
PAGE = """import sv from "../texts/app/index.js";

/** @param {keyof typeof sv} key */
const t = (key) => sv[key];

/** @param {"doors"} goal */
export const texts = (goal) => [t("a.count"), t(`a.goal.${goal}`), t("a.hello"), t("a.swedish")];
export const missing = t("a.missing");

/** @param {import("../../build/api/membership").components["schemas"]["UnitResponse"]} unit */
export const names = (unit) => [unit.name.length, unit.former_name];

/** @param {import("../../build/api/access").components["schemas"]["ErrorCode"]} code */
export const isTaken = (code) => code === "id_in_ues";
"""
REFUSALS = {f"refusal.{code}": "No" for code in (*ERROR_CODES, "retired") if code != "last_chair"}
COMMON = f"export default {json.dumps(REFUSALS, indent=2)};\n".replace('"\n}', '",\n}')
FILES = {
    "texts/app/sv.js": SWEDISH,
    "texts/app/en.js": ENGLISH,
    "texts/app/index.js": 'export { default } from "./sv.js";\n',
    "texts/common/sv.js": COMMON,
    "texts/common/en.js": COMMON,
    "texts/common/index.js": 'export const key = (code = "") => `refusal.${code}`;\n',
    "screens/b/texts/sv.js": 'export default { "b.kind.rare": "Ovanlig" };\n',
    "screens/b/texts/en.js": 'export default { "b.kind.rare": "Rare" };\n',
    "screens/b/texts/index.js": 'export const key = "b.kind.rare";\n',
    "a/rare.js": "export const has = (isTextKey = Boolean, n = 0) => isTextKey(`b.kind.${n}`);\n",
    "a/page.js": PAGE,
    "a/late.js": "export const signal = AbortSignal.timeout(1);\n",
    "a/untidy.js": "export const a =  1\n",
    "screens/volunteer/worker.js": "export const title = document.title;\n",
    "screens/sign_in/worker.js": "export {};\n",
    "lib/versions.json": '{"a": {"sha256": {"changed.js": "0"}}}',
    "lib/a/changed.js": "",
}
FINDINGS = (
    "Property 'former_name' does not exist",
    """Argument of type '"a.missing"' is not assignable""",
    "web/a/rare.js: b.kind.rare is not loaded",
    "web/texts/app/en.js: a.unused is not used",
    "web/texts/app/en.js: a.swedish is missing",
    "web/texts/app/sv.js: a.hello has other placeholders",
    'web/texts/app/en.js: a.goal.doors names "the branch"',
    "web/texts/app/sv.js: a.goal.doors has the unknown placeholder {branch.this}",
    "web/texts/common/en.js: refusal.last_chair is missing",
    "web/texts/common/en.js: refusal.retired has no code",
    """'"id_in_ues"' have no overlap""",
    "Cannot find name 'document'",
    "web/lib/a/changed.js: differs from versions.json",
    "web/a/late.js:1: Safari on iOS 15.4 lacks timeout",
    "untidy.js",
)


def test_each_mistake_is_reported_and_nothing_else(tmp_path: Path) -> None:
    for name in (".venv", "infra", "programmes", "services", "requirements.lock"):
        (tmp_path / name).symlink_to(PROJECT / name)
    for name, text in FILES.items():
        (tmp_path / "web" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "web" / name).write_text(text, "utf-8")
    for name in ("biome.json", "package.json", "tsconfig.json", "tsconfig.worker.json"):
        shutil.copy(PROJECT / "web" / name, tmp_path / "web")
    (tmp_path / "scripts").mkdir()
    for name in ("node", "servers-install"):
        (tmp_path / "scripts" / name).symlink_to(PROJECT / "scripts" / name)
    script = shutil.copy(PROJECT / "scripts" / "check-web", tmp_path / "scripts")
    # The script generates the types only if they are out of date, which saves ten seconds.
    if (PROJECT / "build" / "api").exists():
        shutil.copytree(PROJECT / "build" / "api", tmp_path / "build" / "api")

    result = subprocess.run([sys.executable, script], capture_output=True, text=True, check=False)

    printed = result.stdout + result.stderr
    assert result.returncode == 1
    assert [finding for finding in FINDINGS if finding not in printed] == [], printed
    assert len([line for line in printed.splitlines() if line.startswith("web/")]) == 14, printed


def test_features_that_a_supported_browser_lacks_are_reported(tmp_path: Path) -> None:
    allowed = {
        "ui/newer.js": "export const last = [1].at(-1);",
        "ui/newer.css": "a:has(b) {\n  height: 1dvh;\n}",
        "ui/own.js": "export const own = { toSorted() {} }.toSorted();",
        "public/tested.js": "if (AbortSignal.timeout) AbortSignal.timeout(1);",
        "public/tested.css": "@supports (top: 1dvh) {\n  a {\n    top: 1dvh;\n  }\n}",
        "screens/sign_in/page.js": 'import "../../api/shared.js";',
    }
    refused = {
        "public/timeout.js": "AbortSignal.timeout(1);",
        "public/global.js": "structuredClone(1);",
        "public/class.js": 'new BroadcastChannel("a");',
        "public/has.css": "a:has(b) {\n  top: 0;\n}",
        "api/shared.js": "[1].at(-1);",
        "ui/sorted.js": "[1].toSorted();",
        "ui/grouped.js": "Object.groupBy([], String);",
        "ui/form.js": 'document.querySelector("form")?.requestSubmit();',
        "ui/behind.js": "/(?<!a)b/;",
        "ui/mixed.css": "a {\n  --tint: color-mix(in srgb, red, blue);\n}",
        "ui/grid.css": "a {\n  grid-template-rows: subgrid;\n}",
        "ui/nested.css": "a {\n  & b {\n    top: 0;\n  }\n}",
    }
    for name, text in (allowed | refused).items():
        (tmp_path / "web" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "web" / name).write_text(text, "utf-8")
    shutil.copy(PROJECT / "web/tsconfig.json", tmp_path / "web")
    subprocess.run([PROJECT / "scripts/servers-install", "node"], check=True)

    command = ["node", str(PROJECT / "scripts/node/browsers.mjs")]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=True)

    assert set(re.findall(r"^web/(\S+):\d", result.stdout, re.MULTILINE)) == set(refused)


def test_import_rules_refuse_other_sections_higher_layers_and_cycles(tmp_path: Path) -> None:
    allowed = {
        "screens/calls/a.js": "features/calls/target.js",
        "screens/calls/deep/b.js": "screens/calls/target.js",
        "screens/calls/deep/c.js": "ui/target.js",
        "ui/d.js": "api/target.js",
    }
    refused = {
        "screens/calls/e.js": "screens/new_section/target.js",
        "screens/calls/deep/f.js": "screens/members/deep/target.js",
        "screens/calls/g.js": "shell/target.js",
        "shell/h.js": "screens/calls/target.js",
        "demo/i.js": "routes.js",
        "features/calls/j.js": "screens/calls/target.js",
        "ui/k.js": "features/calls/target.js",
        "canvass/l.js": "ui/target.js",
        "api/m.js": "canvass/target.js",
        "texts/n.js": "api/target.js",
        "ui/cycle/first.js": "ui/second.js",
        "ui/second.js": "ui/cycle/first.js",
    }
    for name, target in (allowed | refused).items():
        path = tmp_path / name
        path.parent.mkdir(parents=True, exist_ok=True)
        relative = os.path.relpath(tmp_path / target, path.parent)
        prefix = "" if relative.startswith("..") else "./"
        path.write_text(f'import "{prefix}{relative}";\n', "utf-8")
    shutil.copy(PROJECT / "web/biome.json", tmp_path)
    subprocess.run([PROJECT / "scripts/servers-install", "node"], check=True)

    command = [str(PROJECT / "scripts/node/node_modules/.bin/biome"), "lint", "--reporter=concise"]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)

    assert set(re.findall(r"([\w/]+\.js):\d", result.stdout + result.stderr)) == set(refused)
