"""A test, usually tests/containers/test_guide.py, runs every command in the operating guide."""

import re

from tests.support.operating_guide import BLOCK, FOLDER, shell_blocks
from tests.support.process import PROJECT

GUIDE = "\n".join(path.read_text("utf-8") for path in sorted(FOLDER.glob("*.md")))
COMMAND = r"(?:samtal|docker|git|scripts/[\w-]+)\b"
RUN_BLOCKS = {
    *shell_blocks().values(),
    *shell_blocks(["one-service"]).values(),  # tests/containers/test_service_image.py
}
RUN_ELSEWHERE = {
    "scripts/compose build",  # tests/containers/test_restarts.py
    "scripts/compose down --volumes",  # tests/containers/test_kept_logs.py
    "docker compose stop gateway",  # tests/containers/test_second_year.py
    "samtal --version",  # tests/deploy/test_upgrade_day.py
    "samtal upgrade-steps WHEEL",  # tests/deploy/test_upgrade_day.py
    "samtal acknowledge-loss",  # tests/samtal/doctor/test_lost_events.py
    "samtal confirm-clock 2027-03-01",  # tests/e2e/test_wrong_clock.py
    "samtal doctor --all",  # tests/chaos/copies.py
    "samtal finish-restore",  # tests/deploy/test_restore.py
    "samtal finish-restore access",  # tests/samtal/backup/test_removals.py
    "samtal mailbox",  # tests/samtal/mail/test_mailbox.py
    "samtal migrate",  # tests/samtal/installation/test_command_log.py
    "samtal rotate-keys",  # tests/samtal/keys/test_rotate_keys.py
    "samtal token",  # tests/deploy/test_tutorial.py
    "samtal training open-obligations",  # tests/samtal/party/test_open_obligations.py
    "samtal webhook test atlas",  # tests/samtal/integrations/test_webhook.py
    "samtal webhook replay atlas",  # tests/samtal/integrations/test_webhook.py
    "scripts/save-logs",  # tests/containers/test_kept_logs.py
    "scripts/copy-backups",  # tests/samtal/backup/test_copies.py
}


def test_every_block_of_commands_is_run() -> None:
    untested = [
        (language, block)
        for language, block in BLOCK.findall(GUIDE)
        if block not in RUN_BLOCKS and "kubectl" not in block
    ]
    assert {language for language, _ in untested} <= {"text", "csv", "ini", "yaml"}
    assert [block for _, block in untested if re.search(rf"(?m)^ *{COMMAND} ", block)] == []


def test_every_command_in_a_sentence_is_run() -> None:
    lines = [line for block in shell_blocks().values() for line in block.splitlines()]
    commands = set(re.findall(rf"`({COMMAND}(?: [^`]*)?)`", BLOCK.sub("", GUIDE)))
    untested = {
        command for command in commands if not any(line.startswith(command) for line in lines)
    }
    assert untested == RUN_ELSEWHERE


def test_guide_replaces_containers_only_in_ways_that_keep_their_logs() -> None:
    introduction = (PROJECT / "docker-compose.yml").read_text("utf-8").partition("\nname:")[0]
    assert re.findall(r"docker compose (?:up|down|rm|create)\b", GUIDE + introduction) == []
