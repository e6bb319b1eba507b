"""Skips these tests if Docker is unavailable. `make test-all` reports the skip."""

from tests.containers.site import engine_answers

collect_ignore_glob = [] if engine_answers() else ["test_*.py"]
