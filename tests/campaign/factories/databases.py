"""Creates campaign databases that hold sample data."""

from collections.abc import Callable
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory

from sqlalchemy.orm import Session

from infra.database import Database
from tests.campaign.factories.organisation import add_sample_units
from tests.support.databases import new_database

Sample = Callable[[Session], None]


def sample_database(url: str, sample: Sample) -> Database:
    """Open a migrated database and add the sample data."""
    database = new_database(url, "campaign")
    with database.transaction() as session:
        sample(session)
    return database


def sqlite_database(folder: Path, sample: Sample = add_sample_units) -> Database:
    """Create a SQLite database in `folder`, as a copy of a cached file."""
    (folder / "campaign.db").write_bytes(_sqlite_file(sample))
    return Database(f"sqlite:///{folder}/campaign.db", "campaign")


@cache
def _sqlite_file(sample: Sample) -> bytes:
    with TemporaryDirectory() as folder:
        sample_database(f"sqlite:///{folder}/campaign.db", sample).close()
        return Path(folder, "campaign.db").read_bytes()
