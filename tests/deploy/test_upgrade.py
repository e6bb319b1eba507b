"""`scripts/check-migrations` rejects migrations that would break the released code."""

from pathlib import Path
from runpy import run_path

import pytest

from tests.samtal import in_process
from tests.support.process import PROJECT

SCRIPT = PROJECT / "scripts" / "check-migrations"
VERSIONS = "services/campaign/migrations/versions"
NEW_TABLE = 'op.create_table("plan", sa.Column("id", sa.Uuid, nullable=False))'


class Project:
    """A temporary project with one migration."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.write("0001", 'op.create_table("visit", sa.Column("id", sa.Uuid))')

    def release(self, version: str) -> None:
        """Record the migrations, as `scripts/release` does."""
        lines = run_path(str(SCRIPT))["record_lines"](self.root)
        path = self.root / "docs" / "releases" / f"{version}.txt"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("\n".join(lines), encoding="utf-8")

    def write(self, revision: str, *operations: str, head: str = "") -> Path:
        """Write a migration file whose `upgrade()` runs `operations`."""
        path = self.root / VERSIONS / f"{revision}_change.py"
        path.parent.mkdir(parents=True, exist_ok=True)
        up = "\n    ".join(operations)
        down = 'def downgrade():\n    op.drop_table("visit")\n'
        path.write_text(f"{head}\n\ndef upgrade():\n    {up}\n\n\n{down}", encoding="utf-8")
        return path

    def check(self) -> str:
        """Run `scripts/check-migrations` and return its output."""
        status, output = in_process.script(SCRIPT.name, self.root)
        assert status == int(".py" in output)
        return output


@pytest.fixture
def project(tmp_path: Path) -> Project:
    repository = Project(tmp_path)
    repository.release("1.0.0")
    return repository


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
    assert f"{VERSIONS}/0002_change.py:4: {said}: v1.0.0 would not survive it" in project.check()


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
    assert project.check() == ""


def test_table_can_be_dropped_once_no_release_needs_it(project: Project) -> None:
    project.write("0002", 'op.drop_table("visit")', head='survived_by = "v1.0.0"')
    assert project.check() == ""
    project.write("0002", 'op.drop_table("visit")', head='survived_by = "v1.1.0"')
    assert "would not survive" in project.check()


def test_editing_released_migration_is_rejected(project: Project) -> None:
    project.write("0001", NEW_TABLE)
    assert "0001_change.py: was released with v1.0.0" in project.check()


def test_deleting_released_migration_is_rejected(project: Project) -> None:
    (project.root / VERSIONS / "0001_change.py").unlink()
    assert "0001_change.py: was released with v1.0.0" in project.check()


def test_released_migration_may_not_even_change_its_imports(project: Project) -> None:
    """scripts/upgrade compares whole files, so no installation could upgrade to such a release."""
    path = project.root / VERSIONS / "0001_change.py"
    path.write_text("import sqlalchemy as sa" + path.read_text("utf-8"), "utf-8")
    assert "0001_change.py: was released with v1.0.0" in project.check()


def test_migrations_are_compared_with_the_highest_release(project: Project) -> None:
    project.release("1.9.0")
    project.write("0002", NEW_TABLE)
    project.release("1.10.0")
    project.write("0003", 'op.drop_table("plan")')
    assert "0003_change.py:4: drop_table: v1.10.0 would not survive" in project.check()
