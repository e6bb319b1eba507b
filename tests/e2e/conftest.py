"""Shared fixtures for tests that inject a failure and wait for recovery."""

from collections.abc import Iterator

import pytest

from tests.e2e.shared_platform import Platform, started_platform


@pytest.fixture(scope="package")
def platform(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Platform]:
    with started_platform(tmp_path_factory.mktemp("platform")) as started:
        yield started


@pytest.fixture
def count_before(platform: Platform) -> int:
    """The conversation count before the test, once all pending events are handled."""
    platform.settle()
    return platform.conversations()
