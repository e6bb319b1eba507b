"""Checks PromQL expressions for metric and label names that no service exports."""

import re
from collections.abc import Iterator

from scripts.published.metric_names import metrics

EXTERNAL_LABELS = {
    "up": {"job"},
    "process_resident_memory_bytes": set(),
    "process_cpu_seconds_total": set(),
}
"""The labels of the built-in Prometheus metrics that our alerts and dashboards use."""

ADDED_LABELS = {"instance", "job", "le"}
SELECTOR = re.compile(r"\b(samtal_\w+|process_\w+|up)\b(?:\{([^}]*)\})?")
LABEL = re.compile(r'(\w+)\s*(?:=~|!~|!=|=)\s*"')


def unknown_names(expression: str) -> Iterator[str]:
    """Yield the series and labels in the expression that are not exported."""
    labels_of = EXTERNAL_LABELS | {
        name: set(metric.labels) for metric in metrics() for name in metric.series
    }
    for name, selector in SELECTOR.findall(expression):
        if name not in labels_of:
            yield name
            continue
        for label in LABEL.findall(selector):
            if label not in labels_of[name] | ADDED_LABELS:
                yield f"{name}{{{label}}}"
