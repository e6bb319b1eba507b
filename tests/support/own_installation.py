"""An installation for one file, whose tests see no other file's data."""

from collections.abc import Iterator
from contextlib import closing

import pytest

from infra.config import SERVICES
from tests.conftest import System
from tests.support import fork_server
from tests.support.process import SHARED


@pytest.fixture(scope="module")
def embedded(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """Replaces the shared installation in the file, or the folder, that imports this fixture."""
    with closing(fork_server.start(SERVICES, tmp_path_factory.mktemp("own"), SHARED)) as running:
        yield System(dict.fromkeys(SERVICES, running), "embedded")
