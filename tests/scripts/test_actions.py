"""Tests scripts/node/actions.mjs on a web folder of a few files."""

import subprocess

import pytest

from tests.support.process import PROJECT

pytestmark = pytest.mark.servers("node")

CORE = {
    "api/client.js": "export function post(path, body) {}\nexport function lookUp(path, body) {}",
    "ui/mutation.js": "export function runMutation(action) {}",
}
IMPORTS = """import { lookUp, post } from "../api/client.js";
import { runMutation } from "../ui/mutation.js";
const add = () => post("/campaign/a", {});
"""
ALLOWED = {
    "one_write": "runMutation(add);",
    "two_services": 'runMutation(async () => { await add(); await post("/mail/b", {}); });',
    "either": 'runMutation(() => (window.a ? add() : post("/campaign/b", {})));',
    "early_return": "runMutation(() => { if (window.a) return add(); return add(); });",
    "read_first": 'runMutation(() => lookUp("/campaign/b/search", {}).then(add));',
    "listed_read": 'lookUp("/mail/audience", {}); runMutation(add);',
    "recursive_read": "const find = (n) => n && find(n - 1); runMutation(() => add(find(3)));",
}
REFUSED = {
    "two_writes": 'runMutation(async () => { await add(); await post("/campaign/b", {}); });',
    "loop": "runMutation(async () => { for (const row of window.rows) await add(row); });",
    "map": "runMutation(() => Promise.all(window.rows.map(add)));",
    "form": "openForm({ fields() {}, async save() { await add(); await add(); } });",
    "undo": "runMutation(async () => { await add(); return { undo: () => add().then(add) }; });",
    "no_action": "window.onclick = add;",
    "recursion": "const send = (n) => add().then(() => n && send(n - 1)); runMutation(send);",
    "mutual_recursion": "const a = () => b(); const b = () => add().then(a); runMutation(a);",
    "second_by_look_up": 'runMutation(() => add().then(() => lookUp("/campaign/a", {})));',
    "only_by_look_up": 'runMutation(add); lookUp("/campaign/a", {});',
    "unknown_look_up": "lookUp(window.path, {}); runMutation(add);",
}


def test_a_second_write_to_a_service_and_a_write_outside_any_action_are_refused(tmp_path):
    screens = {f"screens/{name}.js": IMPORTS + code for name, code in (ALLOWED | REFUSED).items()}
    for name, text in (CORE | screens).items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text, "utf-8")
    subprocess.run([PROJECT / "scripts/servers-install", "node"], check=True)

    command = ["node", PROJECT / "scripts/node/actions.mjs", "--check", "--web", tmp_path]
    result = subprocess.run(command, capture_output=True, text=True, check=False)

    assert result.returncode == 1
    faults = result.stdout.splitlines()
    files = {fault.split(":")[0] for fault in faults if fault.startswith("web/")}
    assert files == {f"web/screens/{name}.js" for name in REFUSED}
