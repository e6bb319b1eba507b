"""Which steps an upgrade prints, and that the changelog has the shape which that relies on."""

import re
import subprocess
from pathlib import Path

from click.testing import CliRunner

from infra.core.version import FORMAT
from samtal.installation import upgrade_steps
from scripts.published import formats
from tests.support.process import PROJECT

INSTALLED = """\
## From format 2

### After

- Taken already,
  on two lines.
"""
NEW = """\
## From format 3

News.

### Before

- Stop.

  ```sh
  stop
  ```

### After

- Second. <!-- permissions 0a1b -->

## From format 2

### After

- Taken already, on two lines.
- First.

### Events

No step is needed.

## From format 1

### Before

- Long ago.
"""


def test_only_new_steps_of_the_installed_and_later_formats_are_printed(tmp_path: Path) -> None:
    (tmp_path / "installed").write_text(INSTALLED)
    awk = ["awk", "-f", upgrade_steps.FOLDER / "upgrade_steps.awk", tmp_path / "installed", "-"]
    assert subprocess.check_output(awk, input=NEW, text=True) == (
        "Before:\n- Stop.\n  ```sh\n  stop\n  ```\n\nAfter:\n- First.\n- Second.\n"
    )


def test_another_file_is_refused() -> None:
    result = CliRunner().invoke(upgrade_steps.command, [str(PROJECT / "README.md")])
    assert "has no changelog of Samtal" in result.output


def test_changelog_has_the_same_headings_for_each_format() -> None:
    changelog = (PROJECT / "CHANGELOG.md").read_text("utf-8")
    assert re.findall(r"(?m)^##+ (.*)", changelog) == [
        heading
        for number in range(FORMAT, 0, -1)
        for heading in (f"From format {number}", "Before", "After", "Stable API", "Events")
    ]


def test_stated_format_is_the_newest_recorded_one() -> None:
    assert max(formats.read_records(PROJECT)) == FORMAT
