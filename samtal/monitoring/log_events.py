"""Reads each log event's meaning and remedy from `log_events.csv`."""

import csv
from pathlib import Path
from typing import NamedTuple

TABLE = Path(__file__).with_suffix(".csv")


class LogEvent(NamedTuple):
    meaning: str
    action: str


def read_log_events() -> dict[str, LogEvent]:
    with TABLE.open(encoding="utf-8", newline="") as file:
        return {
            row["event"]: LogEvent(row["meaning"], row["action"]) for row in csv.DictReader(file)
        }


LOG_EVENTS = read_log_events()
