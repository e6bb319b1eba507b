"""Sends the demo's data to the HTTP APIs, no faster than the services can handle it."""

import time
from collections import defaultdict
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from datetime import date
from functools import partial
from http import HTTPStatus
from typing import NamedTuple

import click

from infra.core.errors import describe_errors
from samtal.client import Client, Refused
from samtal.demo.progress import Progress
from samtal.demo.story_events import BatchItem, Stage, Step

PARALLEL_REQUESTS = 4
"""How many requests are sent at once. More would only wait, as the services share one process."""

BATCH_SIZE = 250
"""The number of items per batch. It is small so that visitors' requests are not held up."""

ITEM_COST = 0.3
"""The time that one item in a batch takes, as a fraction of the time of a single request."""

STALLED_SECONDS = 30.0
POLL_SECONDS = 0.1
MAX_POLL_SECONDS = 3.0
EVENTS_PER_SECOND = 5000
"""An upper estimate of how fast a service handles events, used to choose the polling interval."""

SKIPPED_STATUSES = (HTTPStatus.NOT_FOUND, HTTPStatus.CONFLICT, HTTPStatus.UNPROCESSABLE_ENTITY)


class Task(NamedTuple):
    """Steps that one thread runs in order. `cost` is each step's weight in the progress bar."""

    steps: Sequence[Step]
    cost: float = 1


class Filler:
    """Sends the HTTP requests for the events in the demo's story that follow `filled_until`.

    A visitor can change data that later requests depend on, for example by cancelling an activity.
    A refused request is therefore skipped, and its reason is added to `refusals`.
    """

    def __init__(self, client: Client, progress: Progress, filled_until: date | None) -> None:
        self.refusals: list[str] = []
        self._client = client
        self._progress = progress
        self._filled_until = filled_until or date.min

    def fill(self, stages: Sequence[Stage]) -> None:
        tasks = [self._tasks(stage) for stage in stages]
        self._progress.expect(
            sum(len(t.steps) * t.cost for stage_tasks in tasks for t in stage_tasks)
        )
        pool = ThreadPoolExecutor(PARALLEL_REQUESTS)
        try:
            for stage, stage_tasks in zip(stages, tasks, strict=True):
                if stage_tasks:
                    self._progress.begin(stage.title)
                    for service in stage.waits_for:
                        wait_for_events(self._client, service)
                    list(pool.map(self._run, stage_tasks))
        finally:
            # After a signal or an error, the running tasks fail once the services have stopped.
            pool.shutdown(wait=False, cancel_futures=True)

    def _tasks(self, stage: Stage) -> list[Task]:
        tasks = []
        batches = defaultdict(list)
        for event in stage.events:
            if event.on <= self._filled_until or not event.steps:
                continue
            if isinstance(item := event.steps[0], BatchItem):
                batches[item.service, item.path].append(item.body)
            else:
                tasks.append(Task(event.steps))
        for (service, path), items in batches.items():
            # One task sends all batches, because a service refuses to run many at a time.
            parts = [items[n : n + BATCH_SIZE] for n in range(0, len(items), BATCH_SIZE)]
            steps = [partial(self._send_batch, service, path, part) for part in parts]
            tasks.append(Task(steps, ITEM_COST * len(items) / len(parts)))
        return tasks

    def _run(self, task: Task) -> None:
        for step in task.steps:
            try:
                step(self._client)
            except Refused as refusal:
                if refusal.status not in SKIPPED_STATUSES:
                    raise
                self.refusals.append(refusal.message)
            self._progress.advance(task.cost)

    def _send_batch(self, service: str, path: str, items: Sequence[object], client: Client) -> None:
        response = client.post(service, path, {"items": items})
        if not response["rejected"]:
            return
        for result in response["results"]:
            if result["status"] == "rejected":
                reason = describe_errors(f"{service} refused an item of {path}", result["errors"])
                self.refusals.append(reason)


def wait_for_events(client: Client, service: str) -> None:
    """Wait until the service has handled every published event. Fails only if it stalls."""
    last_positions = None
    changed_at = time.monotonic()
    while True:
        sources = client.get(service, "/freshness")["sources"]
        if all(source["behind_events"] == 0 for source in sources):
            return
        lag = sum(source["behind_events"] or 0 for source in sources)
        positions = [source["position"] for source in sources]
        if positions != last_positions:
            last_positions = positions
            changed_at = time.monotonic()
        elif time.monotonic() - changed_at > STALLED_SECONDS:
            raise click.ClickException(
                f"{service} has stopped handling events. Run samtal doctor to see why."
            )
        # Measuring a large lag takes time from the service, so ask less often then.
        time.sleep(min(MAX_POLL_SECONDS, POLL_SECONDS + lag / EVENTS_PER_SECOND))
