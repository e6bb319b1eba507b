"""The command `samtal` without metrics and logs, to measure what they cost.

`python -m bench.bare run campaign`
"""

import infra.startup.runner  # noqa: F401, I001  It patches the standard library and must come first.

import os
from typing import Any

from prometheus_client.metrics import MetricWrapperBase

from infra.observability import telemetry
from samtal.main import main


class NullMetric:
    def labels(self, *_: Any) -> "NullMetric":
        return self

    def inc(self, _amount: float = 1) -> None:
        pass

    observe = set = inc


if __name__ == "__main__":
    for name, value in list(vars(telemetry).items()):
        if isinstance(value, MetricWrapperBase):
            setattr(telemetry, name, NullMetric())
    os.environ["SAMTAL_LOG_LEVEL"] = "ERROR"
    main()
