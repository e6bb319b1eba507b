"""Lists the Prometheus metrics that the services export."""

from collections.abc import Iterator
from types import ModuleType
from typing import NamedTuple

from prometheus_client.metrics import MetricWrapperBase

from infra.domain import mailed_codes
from infra.observability import telemetry
from services.access.members import owners
from services.access.webhooks import gauges
from services.mail.messages import deliveries, delivery_counts
from services.metrics.goals import entrypoints

MODULES: tuple[ModuleType, ...] = (
    telemetry,
    entrypoints,
    deliveries,
    delivery_counts,
    mailed_codes,
    owners,
    gauges,
)
SUFFIXES = {"counter": ("_total",), "gauge": ("",), "histogram": ("_bucket", "_sum", "_count")}


class Metric(NamedTuple):
    name: str
    kind: str
    labels: tuple[str, ...]

    @property
    def series(self) -> list[str]:
        return [self.name + suffix for suffix in SUFFIXES[self.kind]]


def metrics() -> Iterator[Metric]:
    for module in MODULES:
        for value in vars(module).values():
            if isinstance(value, MetricWrapperBase):
                (about,) = value.describe()
                # The public `collect` method exposes labels only through samples, and an unused
                # metric has no samples.
                labels = tuple(value._labelnames)  # noqa: SLF001
                yield Metric(about.name, about.type, labels)
