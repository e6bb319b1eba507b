"""`scripts/release` records published names and events, and refuses a change that breaks one."""

import re
from pathlib import Path

import pytest

from tests.samtal import in_process
from tests.support.process import PROJECT

pytestmark = pytest.mark.slow


def release(root: Path, version: str, *options: str) -> tuple[int, str]:
    (root / "pyproject.toml").write_text(f'[project]\nversion = "{version}"\n', encoding="utf-8")
    return in_process.script("release", *options, root)


def test_development_version_needs_no_record_and_gets_none(tmp_path: Path) -> None:
    status, output = release(tmp_path, "1.0.0.dev0", "--check")
    assert status == 0
    assert output == ""
    status, output = release(tmp_path, "1.0.0.dev0")
    assert status == 1
    assert (tmp_path / "docs").exists() is False
    assert "is a development version" in output


def test_release_records_names_and_reports_removed_ones(tmp_path: Path) -> None:
    (tmp_path / "services").symlink_to(PROJECT / "services")
    status, output = release(tmp_path, "1.0.0")
    assert status == 0
    assert output == "written: docs/releases/1.0.0.txt\n"
    record = tmp_path / "docs" / "releases" / "1.0.0.txt"
    text = record.read_text(encoding="utf-8")
    for line in (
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

    # The record now says that 1.0.0 had another name for a field of this event.
    (event,) = re.findall(r"event campaign.conversation_logged.v1 .*", text)
    text = text.replace(event, event.replace('"count"', '"number"'))
    text += "stored campaign.removed.v1 {}\npermission mail read ^gone$\n"
    record.write_text(text + "setting SAMTAL_GONE\ncall mail.gone {}\n", encoding="utf-8")
    status, output = release(tmp_path, "1.1.0", "--check")
    gone, call, permission, renamed, required, unrecorded = output.splitlines()
    assert status == 1
    assert gone.startswith("setting SAMTAL_GONE: was published with 1.0.0.")
    assert renamed.startswith("campaign.conversation_logged.v1: number is gone")
    assert call.startswith("mail.gone was {} and is gone.")
    assert permission.startswith("permission mail read ^gone$: a released version may need it.")
    assert "new version" in renamed
    assert required.startswith("campaign.conversation_logged.v1: count is new and required")
    assert unrecorded.startswith("1.1.0 has no record.")
