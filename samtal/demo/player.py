"""Sends the demo data to the HTTP APIs with idempotent requests."""

import time
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from datetime import date
from itertools import chain
from typing import Any, TypeVar

import click
from rich.progress import Progress

from samtal.client import BATCH_SIZE, Client, describe_errors
from samtal.demo import campaigns, consultations, conversations, panel, targets, wheel
from samtal.demo.facts import Fact
from samtal.demo.plan import Plan
from samtal.demo.story import Story

PARALLEL_REQUESTS = 128
"""The number of concurrent requests.

A high number lets the services commit many requests in one transaction.
"""

STALLED_SECONDS = 30.0
POLL_SECONDS = 0.05
OBLIGATION_STATUSES = ("open", "overdue", "met", "met_late", "cancelled")

T = TypeVar("T")


class Player:
    """Sends the demo events that earlier runs have not sent.

    `played_until` is the last day that an earlier run completed.
    """

    def __init__(self, client: Client, bars: Progress, played_until: date | None) -> None:
        self._client = client
        self._bars = bars
        self._played_until = played_until or date.min
        self._pool = ThreadPoolExecutor(PARALLEL_REQUESTS)

    def play(self, plan: Plan) -> Story:
        try:
            # Generate the demo data in the background while the first requests are sent.
            story = self._pool.submit(Story, plan)
            if self._is_new(plan.today):
                self._prepare(plan)
                self._play(story.result())
            return story.result()
        finally:
            # Cancel the queued requests after a signal or an error.
            self._pool.shutdown(cancel_futures=True)

    def _prepare(self, plan: Plan) -> None:
        requests = targets.set_for_party(self._client, plan)
        self._run("Targets", requests, lambda request: request(self._client))
        sources = (
            wheel.generate,
            consultations.generate,
            conversations.workplaces,
            campaigns.generate,
        )
        self._play_facts("Plans", chain.from_iterable(generate(plan) for generate in sources))

    def _play(self, story: Story) -> None:
        """Send the demo data in dependency order."""
        self._play_facts("Prospects", story.registrations)
        members = [each.body() for each in story.members if self._is_new(each.joined_on)]
        self._send_batches("Members", "membership", "/members/batch", members)
        reports = [each.body for each in story.reports if self._is_new(each.held_on)]
        self._send_batches("Conversations", "campaign", "/conversations/batch", reports)
        if self._is_new(story.plan.imported_on):
            self._play_panel(story)
        self._play_facts("Officers, activities, doors", story.activities)
        self._play_facts("Mentorships", story.mentorships)
        self._wait_for_obligations(len(story.obligations))
        offers = [each.body() for each in story.obligations if self._is_new(each.offered_on)]
        self._send_batches("Offers", "training", "/offers/batch", offers)
        self._play_facts("Courses, transfers, leaves", story.endings)

    def _is_new(self, day: date | None) -> bool:
        return day is not None and day > self._played_until

    def _run(self, title: str, items: Sequence[T], action: Callable[[T], object]) -> None:
        task = self._bars.add_task(title, total=len(items))
        for _ in self._pool.map(action, items):
            self._bars.advance(task)

    def _play_facts(self, title: str, facts: Iterable[Fact]) -> None:
        def play(fact: Fact) -> None:
            for step in fact.steps:
                step(self._client)

        self._run(title, [fact for fact in facts if self._is_new(fact.on)], play)

    def _send_batches(
        self, title: str, service: str, path: str, bodies: Sequence[dict[str, object]]
    ) -> None:
        def send(start: int) -> None:
            batch = bodies[start : start + BATCH_SIZE]
            response = self._client.post(service, path, {"items": batch})
            for result in response["results"] if response["rejected"] else ():
                if result["status"] == "rejected":
                    errors = describe_errors("no reason given", result["errors"])
                    raise click.ClickException(f"{service} rejected {title.lower()}: {errors}")

        self._run(title, range(0, len(bodies), BATCH_SIZE), send)

    def _play_panel(self, story: Story) -> None:
        waves = [panel.invite(self._client, story.plan, wave) for wave in story.waves]
        answers = list(chain.from_iterable(waves))
        self._run(
            "Panel", answers, lambda body: self._client.post("membership", "/panel/answers", body)
        )
        for wave in story.waves:
            self._client.post("membership", f"/panel/waves/{wave.id}/close", {})

    def _wait_for_obligations(self, expected: int) -> None:
        """Wait until the training service has created the expected number of obligations.

        The service rejects a training offer until the matching obligation exists.
        """
        task = self._bars.add_task("Obligations", total=expected)
        opened, changed_at = -1, time.monotonic()
        while opened < expected:
            summary: dict[str, Any] = self._client.get("training", "/obligations/summary")
            count = sum(summary[status] for status in OBLIGATION_STATUSES)
            if count > opened:
                opened, changed_at = count, time.monotonic()
                self._bars.update(task, completed=min(opened, expected))
            elif time.monotonic() - changed_at > STALLED_SECONDS:
                raise click.ClickException(
                    f"training has opened {opened} of {expected} obligations and no more follow. "
                    "Run samtal doctor to see why."
                )
            else:
                time.sleep(POLL_SECONDS)
