"""Sends the demo data to the HTTP APIs with idempotent requests."""

from collections.abc import Iterable, Sequence
from datetime import date
from functools import partial
from itertools import chain

import click
from rich.progress import Progress

from infra.errors import describe_errors
from samtal.client import BATCH_SIZE, Client
from samtal.demo import (
    applications,
    campaigns,
    consultations,
    conversations,
    courses,
    harassment,
    mailings,
    organisation,
    panel,
    targets,
    wheel,
)
from samtal.demo.facts import Fact
from samtal.demo.pacing import PARALLEL_BATCHES, run_all, wait_for_events
from samtal.demo.panel_links import PanelLinks
from samtal.demo.plan import Plan
from samtal.demo.story import Story


class Player:
    """Sends the demo events that earlier runs have not sent.

    `played_until` is the last day that an earlier run completed.
    """

    def __init__(self, client: Client, bars: Progress, played_until: date | None) -> None:
        self._client = client
        self._bars = bars
        self._played_until = played_until or date.min
        self._links = PanelLinks(client.settings.home / "mailbox")

    def play(self, plan: Plan) -> Story:
        story = Story(plan)
        if self._is_new(plan.today):
            self._prepare(plan)
            self._play(story)
        return story

    def _prepare(self, plan: Plan) -> None:
        organisation.name_party(self._client)
        sources = (
            wheel.generate,
            consultations.generate,
            conversations.workplaces,
            campaigns.generate,
            courses.catalogue,
        )
        self._play_facts("Plans", chain.from_iterable(generate(plan) for generate in sources))

    def _play(self, story: Story) -> None:
        """Send the demo data in dependency order."""
        self._play_facts("Prospects", story.registrations)
        members = [each.body() for each in story.members if self._is_new(each.joined_on)]
        self._send_batches("Members", "membership", "/members/batch", members)
        # Mail sends the invitations while the rest is played.
        waves = story.waves if self._is_new(story.plan.imported_on) else []
        invited = [(wave, panel.invite(self._client, story.plan, wave)) for wave in waves]
        reports = [each.body for each in story.reports if self._is_new(each.held_on)]
        self._send_batches("Conversations", "campaign", "/conversations/batch", reports)
        self._wait_for("metrics")
        requests = targets.set_for_party(self._client, story.plan)
        run_all(self._bars, "Targets", requests, lambda request: request(self._client))
        # Campaign rejects the attendance and answers of members that it does not know yet.
        self._wait_for("campaign")
        self._play_facts("Officers, activities, doors", story.activities)
        self._play_facts("Results", consultations.closings(story.plan))
        self._play_facts("Mentorships", story.mentorships)
        # Training rejects an offer until it has opened the obligation.
        self._wait_for("training")
        self._play_facts("Course sessions", courses.monthly_sessions(story.plan))
        offered = [each for each in story.obligations if self._is_new(each.offered_on)]
        offers = [each.body(story.plan) for each in offered]
        self._send_batches("Offers", "training", "/offers/batch", offers)
        self._play_facts("Courses", story.courses)
        for wave, count in invited:
            self._play_panel(wave, min(count, len(wave.answers)))
        self._play_facts("Transfers and leaves", story.endings)
        self._play_facts("Applications", applications.generate(story.plan, story.members))
        self._play_facts("Harassment reports", harassment.generate(story.plan, story.assignments))
        self._play_facts("Mailings", mailings.generate(story.plan))

    def _is_new(self, day: date | None) -> bool:
        return day is not None and day > self._played_until

    def _play_facts(self, title: str, facts: Iterable[Fact]) -> None:
        def play(fact: Fact) -> None:
            for step in fact.steps:
                step(self._client)

        run_all(self._bars, title, [fact for fact in facts if self._is_new(fact.on)], play)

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

        run_all(self._bars, title, range(0, len(bodies), BATCH_SIZE), send, PARALLEL_BATCHES)

    def _play_panel(self, wave: panel.Wave, count: int) -> None:
        pairs = zip(self._links.wait_for(wave.id, count), wave.answers, strict=False)
        bodies: list[dict[str, object]] = [{"token": token, **answer} for token, answer in pairs]
        run_all(self._bars, "Panel", bodies, partial(panel.answer, self._client))
        self._client.post("membership", f"/panel/waves/{wave.id}/close", {})

    def _wait_for(self, service: str) -> None:
        task = self._bars.add_task(f"Waiting for {service}", total=None)
        wait_for_events(self._client, service)
        self._bars.update(task, total=1, completed=1)
