"""A made-up next version of Samtal, with migrations of its own."""

import shutil
from pathlib import Path

from tests.support.process import PROJECT

NEXT_MIGRATION = """
from runpy import run_path

import sqlalchemy as sa
from alembic import op

revision = "next"
down_revision = run_path({last!r})["revision"]


def upgrade():
    op.add_column({table!r}, sa.Column("added", sa.Integer, nullable=False, server_default="0"))
"""
CHANGED_TABLES = {
    "infra/database": "unit",
    "services/membership": "member",
    "services/campaign": "conversation",
    "services/training": "obligation",
    "services/metrics": "day_counter",
}


def write_next_release(folder: Path) -> None:
    """Copy the code to `folder` and add migrations that each add one column."""
    for package in ("infra", "programmes", "samtal", "services", "web"):
        shutil.copytree(PROJECT / package, folder / package)
    for part, table in CHANGED_TABLES.items():
        versions = folder / part / "migrations" / "versions"
        migration = NEXT_MIGRATION.format(last=str(max(versions.glob("*.py"))), table=table)
        (versions / "next.py").write_text(migration, encoding="utf-8")
