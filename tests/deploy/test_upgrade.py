"""`scripts/check-migrations` rejects migrations that would break an installation."""

from pathlib import Path

import pytest

from tests.samtal import in_process

VERSIONS = "services/campaign/migrations/versions"
NEW_TABLE = 'op.create_table("plan", sa.Column("id", sa.Uuid, nullable=False))'


class Project:
    """A temporary project with one migration."""

    def __init__(self, root: Path) -> None:
        self.root = root
        (root / "docs/releases").mkdir(parents=True)
        (root / "docs/releases/2.txt").touch()
        (root / "docs/releases/migrations.txt").touch()
        self.write("0001", 'op.create_table("visit", sa.Column("id", sa.Uuid))')
        assert self.record() == ""

    def write(self, revision: str, *operations: str, head: str = "") -> Path:
        """Write a migration file whose `upgrade()` runs `operations`."""
        path = self.root / VERSIONS / f"{revision}_change.py"
        path.parent.mkdir(parents=True, exist_ok=True)
        up = "\n    ".join(operations)
        down = 'def downgrade():\n    op.drop_table("visit")\n'
        path.write_text(f"{head}\n\ndef upgrade():\n    {up}\n\n\n{down}", encoding="utf-8")
        return path

    def check(self, *options: str) -> str:
        """Run `scripts/check-migrations` and return its output."""
        status, output = in_process.script("check-migrations", *options, self.root)
        assert status == int(".py" in output)
        return output

    def record(self) -> str:
        return self.check("--record")


@pytest.fixture
def project(tmp_path: Path) -> Project:
    return Project(tmp_path)


@pytest.mark.parametrize(
    ("operation", "said"),
    [
        ('op.drop_column("visit", "note")', "drop_column"),
        ('op.drop_table("visit")', "drop_table"),
        ('op.rename_table("visit", "call")', "rename_table"),
        ('op.alter_column("visit", "note", nullable=False)', "alter_column"),
        ('op.alter_column("visit", "note", new_column_name="text")', "alter_column"),
        ('op.alter_column("visit", "note", server_default=None)', "alter_column"),
        ('op.add_column("visit", sa.Column("note", sa.Text, nullable=False))', "add_column"),
        ('op.create_index("visit_day", "visit", ["day"], unique=True)', "create_index"),
        ('op.execute("ALTER TABLE visit DROP COLUMN note")', "DROP COLUMN"),
    ],
)
def test_backward_incompatible_migration_is_rejected(
    project: Project, operation: str, said: str
) -> None:
    project.write("0002", operation)
    assert (
        f"{VERSIONS}/0002_change.py:4: {said}: the previous version would not" in project.record()
    )


@pytest.mark.parametrize(
    "operations",
    [
        ['op.add_column("visit", sa.Column("note", sa.Text))'],
        ['op.add_column("visit", sa.Column("n", sa.Text, nullable=False, server_default=""))'],
        ['op.alter_column("visit", "note", nullable=True, server_default=sa.text("1"))'],
        ['op.create_index("visit_day", "visit", ["day"])'],
        [NEW_TABLE, 'op.create_index("plan_day", "plan", ["day"], unique=True)'],
        [NEW_TABLE, 'op.execute("ALTER TABLE plan ALTER COLUMN day SET NOT NULL")'],
    ],
)
def test_additive_migration_is_accepted(project: Project, operations: list[str]) -> None:
    project.write("0002", *operations)
    assert project.record() == ""


def test_table_can_be_dropped_once_a_recorded_format_works_without_it(project: Project) -> None:
    project.write("0002", 'op.drop_table("visit")', head='survived_by = "v3"')
    assert "would not survive" in project.record()
    project.write("0002", 'op.drop_table("visit")', head='survived_by = "v2"')
    assert project.record() == ""


def test_table_is_protected_from_the_commit_that_creates_it(project: Project) -> None:
    project.write("0002", NEW_TABLE)
    project.write("0003", 'op.drop_table("plan")')
    assert "0003_change.py:4: drop_table" in project.record()


def test_migration_from_format_1_need_not_be_additive(project: Project) -> None:
    path = project.write("0002", 'op.drop_table("visit")')
    path.rename(path.with_name("0002_from_format_1.py"))
    assert project.record() == ""


def test_new_migration_must_be_recorded(project: Project) -> None:
    project.write("0002", NEW_TABLE)
    assert "0002_change.py: is not recorded" in project.check()
    project.record()
    assert project.check() == ""


def test_edited_migration_is_rejected_and_not_recorded_again(project: Project) -> None:
    """scripts/upgrade compares whole files, so even a new import counts as an edit."""
    path = project.root / VERSIONS / "0001_change.py"
    path.write_text("import sqlalchemy as sa" + path.read_text("utf-8"), "utf-8")
    assert "0001_change.py: was edited or removed" in project.record()


def test_removed_migration_is_rejected(project: Project) -> None:
    (project.root / VERSIONS / "0001_change.py").unlink()
    assert "0001_change.py: was edited or removed" in project.check()
