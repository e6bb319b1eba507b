"""A service's managed threads."""

from contextvars import copy_context
from unittest.mock import Mock

import eventlet
import pytest

from infra.transport.workers import spawn_thread


def test_stray_timeout_ends_a_thread_with_an_error_on_which_nameko_stops_the_service() -> None:
    container = Mock(service_name="mail", spawn_managed_thread=copy_context().run)
    with pytest.raises(TimeoutError):
        spawn_thread(container, Mock(side_effect=eventlet.Timeout()))
