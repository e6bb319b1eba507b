"""What the log says about a refused join: only its unit."""

from collections.abc import Mapping
from typing import Any

from infra.observability import sent_values
from infra.observability.record_log import Record


def of_sent(sent: Mapping[str, Any]) -> Record:
    return Record("join", "refused", sent_values.unit_code(sent.get("unit")))
