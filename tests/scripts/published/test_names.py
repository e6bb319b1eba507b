"""`scripts/release` records published names and events, and refuses a change that breaks one."""

import re
import subprocess
from pathlib import Path

import pytest

from scripts.published import formats
from tests.samtal import in_process

pytestmark = [pytest.mark.slow, pytest.mark.extended]


@pytest.fixture
def root(tmp_path: Path) -> Path:
    """A repository whose format 1 has published nothing."""
    (tmp_path / "docs/releases").mkdir(parents=True)
    (tmp_path / "docs/releases/1.txt").touch()
    (tmp_path / "CHANGELOG.md").touch()
    git = ["git", "-C", tmp_path, "-c", "user.name=Test", "-c", "user.email=test@example.se"]
    subprocess.run([*git, "init", "--quiet"], check=True)
    subprocess.run([*git, "commit", "--quiet", "--allow-empty", "--message", "Start"], check=True)
    return tmp_path


def test_next_format_is_recorded_with_its_commit(root: Path) -> None:
    assert in_process.script("release", root) == (0, "written: docs/releases/2.txt\n")
    text = formats.read_records(root)[2]
    commit = subprocess.check_output(["git", "-C", root, "rev-parse", "HEAD"], text=True)
    for line in (
        f"commit {commit}",
        "operation campaign log_conversation POST /conversations",
        "parameter campaign list_conversations unit",
        "field campaign ConversationRequest arena",
        "event campaign.conversation_logged.v1 {",
        "stored campaign.area_assigned.v1 {",
        "command samtal dead-letters list --json",
        "call mail.get_paper_copy.request.message_id {",
        "setting SAMTAL_HOME",
        "metric samtal_",
        "permission mail write ^nameko-rpc$",
        "lock MIGRATIONS 20210321",
    ):
        assert f"\n{line}" in text


def test_each_kind_of_broken_promise_is_reported_until_it_is_settled(
    root: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    in_process.script("release", root)
    text = formats.read_records(root)[2]
    (event,) = re.findall(r"event campaign.conversation_logged.v1 .*", text)
    text = text.replace(event, event.replace('"count"', '"number"'))
    text += "stored campaign.removed.v1 {}\npermission mail read ^gone$\nlock GONE 1\n"
    text += "setting SAMTAL_GONE\ncall mail.gone {}\n"
    (root / "docs/releases/2.txt").write_text(text, encoding="utf-8")

    status, output = in_process.script("release", root)

    gone, step, renamed, required, removed, call, permission, lock = output.splitlines()
    assert status == 1
    assert list(formats.read_records(root)) == [1, 2]
    assert gone.startswith("setting SAMTAL_GONE: was published with format 2")
    assert step.startswith("The broker's permissions have changed.")
    assert renamed.startswith("campaign.conversation_logged.v1: number is gone")
    assert required.startswith("campaign.conversation_logged.v1: count is new and required")
    assert removed.startswith("campaign.removed.v1 is gone")
    assert call.startswith("mail.gone was {} and is gone.")
    assert permission.startswith("permission mail read ^gone$: the previous version may need it.")
    assert lock.startswith("lock GONE 1: the previous version may need it.")

    (root / "CHANGELOG.md").write_text("## From format 2\n\n- Unset `SAMTAL_GONE`.\n", "utf-8")
    withdrawn = ("call mail.gone", "permission mail read ^gone$", "lock GONE")
    monkeypatch.setattr(formats, "SURVIVED_BY", dict.fromkeys(withdrawn, 2))
    _, output = in_process.script("release", "--check", root)
    assert output.splitlines() == [step, renamed, required, removed]
