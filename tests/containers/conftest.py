"""Skips these tests if Docker is unavailable. `make test-all` reports the skip."""

from collections.abc import Iterator

import pytest

from tests.containers.site import Caller, Site, engine_answers

collect_ignore_glob = [] if engine_answers() else ["test_*.py"]


@pytest.fixture(scope="session")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    """One start of docker-compose.yml.

    test_cluster.py has its own under the same project name, so it must run before the others.
    """
    with Site.cloned(tmp_path_factory.mktemp("compose")) as site:
        site.up("--build")
        yield site


@pytest.fixture
def caller(site: Site) -> Caller:
    return Caller(site)
