"""A published name may go only if the changelog gives its upgrade step."""

import pytest

from scripts.published import upgrade_steps

RECORD = """\
command samtal goals
command samtal goals --unit
error too_late
field metrics Point due
field metrics Point value
operation metrics get_series GET /series
parameter metrics get_series unit
"""


def missing(removed: str, changelog: str) -> list[str]:
    successor = "\n".join(line for line in RECORD.splitlines() if removed not in line)
    return list(upgrade_steps.missing(2, RECORD, successor, changelog))


@pytest.mark.parametrize(
    ("removed", "step"),
    [
        ("too_late", "Remove `too_late`."),
        ("Point due", "In `Point`, read `owed`\n  in place of `due`."),
        ("Point", "Use `Step` in place of `Point`."),
        ("get_series", "Call `list_steps` in place of `get_series`."),
        ("get_series unit", "Give `get_series` no `unit`."),
        ("--unit", "Replace `samtal goals --unit` with `--in`."),
        ("samtal goals", "Replace `samtal goals` with `samtal board`."),
    ],
)
def test_removed_name_needs_one_step(removed: str, step: str) -> None:
    assert len(missing(removed, "## From format 2\n")) == 1
    assert missing(removed, f"## From format 2\n\n- {step}\n") == []


@pytest.mark.parametrize(
    "changelog",
    [
        "## From format 2\n\n- In `Goal`, read `due`.\n- `Point` is faster.\n",
        "## From format 2\n\n## From format 1\n\n- In `Point`, read `due` in place of `owed`.\n",
    ],
    ids=["other steps", "an earlier format"],
)
def test_mention_elsewhere_is_no_step(changelog: str) -> None:
    [message] = missing("Point due", changelog)
    assert message == (
        "field metrics Point due: was published with format 2, and is gone. If users gain by that, "
        'give its upgrade step under "From format 2" in CHANGELOG.md, quoting `Point` `due`. '
        "Otherwise undo the change."
    )


def test_each_change_of_the_brokers_permissions_needs_its_step() -> None:
    def check(added: str, changelog: str) -> list[str]:
        record = "permission mail read ^a$\n"
        return list(upgrade_steps.missing_for_permissions(2, record, record + added, changelog))

    assert check("", "") == []
    [message] = check("permission mail read ^b$", "## From format 2\n")
    changelog = f"## From format 2\n\n- Import them. {message[message.index('<!--') :]}\n"
    assert check("permission mail read ^b$", changelog) == []
    assert len(check("permission mail read ^c$", changelog)) == 1
