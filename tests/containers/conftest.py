"""The Compose stack that the container tests share, and the order in which they use it."""

from collections.abc import Iterator

import pytest

from tests.containers.stack import Caller, Stack


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    # These remove their own stacks before the shared one starts under the same project name.
    items.sort(key=lambda item: item.path.name not in ("test_guide.py", "test_second_year.py"))
    # The story turns on TLS, which the other tests of the shared stack do not speak.
    items.sort(key=lambda item: item.path.match("containers/test_story.py"))


@pytest.fixture(scope="session")
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """One start of docker-compose.yml.

    test_cluster.py has its own under the same project name, so it must run before the others.
    """
    with Stack.cloned(tmp_path_factory.mktemp("compose")) as stack:
        (stack.folder / ".env").write_text("SAMTAL_YOUNG_AGE=31\n", encoding="utf-8")
        stack.up("--build")
        yield stack


@pytest.fixture
def caller(stack: Stack) -> Caller:
    return Caller(stack)
