from mailbox import Maildir
from pathlib import Path

import pytest
from click.testing import CliRunner

from samtal.mail.mailbox import command


def test_mailbox_prints_newest_messages_to_exact_address(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    empty = CliRunner().invoke(command)
    assert empty.exit_code == 1
    assert "run this there" in empty.output
    maildir = Maildir(tmp_path / "mailbox")
    for number, name in enumerate(["va", "va", "eva"]):
        maildir.add(f"To: {name}@example.se\nSubject: Hej\n\ntext{number}\n")

    def texts(*arguments: str) -> list[str]:
        output = CliRunner().invoke(command, arguments).output
        return [word for word in output.split() if word.startswith("text")]

    assert texts("--limit", "2") == ["text1", "text2"]
    assert texts("--to", "VA@example.se") == ["text0", "text1"]
