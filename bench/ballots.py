"""Measures how fast one consultation with 40 statements accepts ballots of 15 answers.

All ballots go to the same encrypted sums, so they are stored one after the other.
BENCH_MEMBERS sets another number of ballots.
"""

import os
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import timedelta
from functools import partial
from pathlib import Path
from random import Random
from typing import Any
from uuid import UUID, uuid4

from bench.mailing import call
from bench.results import Results, Row
from bench.system import BRANCHES, start_system
from infra import clock
from tests.campaign.factories.organisation import add_members
from tests.support import process
from tests.support.answer_links import database_of
from tests.support.process import answer_token

BALLOTS, STATEMENTS, ANSWERS = 20_000, 40, 15
CONNECTIONS = 8
TARGET_PER_SECOND = 50


def measure(home: Path) -> Results:
    members = [uuid4() for _ in range(int(os.environ.get("BENCH_MEMBERS") or BALLOTS))]
    with start_system(home, ["membership", "campaign"]) as system:
        campaign = system.services["campaign"]
        with closing(database_of(campaign, "campaign")) as db, db.transaction() as session:
            add_members(session, *members, unit=BRANCHES[0])
        body = {
            "unit": "SE",
            "question": "Vad ska vi kämpa för?",
            "statements": [f"Påstående {number}" for number in range(STATEMENTS)],
            "opens_at": clock.rfc3339(clock.now()),
            "closes_at": clock.rfc3339(clock.now() + timedelta(days=1)),
        }
        consultation = call(system, "campaign", "/consultations", body)
        path = f"/consultations/{consultation['id']}"
        send = partial(send_ballots, f"{campaign.url('campaign')}{path}/answers", consultation)
        start = time.perf_counter()
        with ThreadPoolExecutor(CONNECTIONS) as pool:
            list(pool.map(send, [members[first::CONNECTIONS] for first in range(CONNECTIONS)]))
        seconds = time.perf_counter() - start
        campaign.call("POST", "campaign", f"{path}/close", {}).raise_for_status()
        results = call(system, "campaign", f"{path}/results")
    if sum(results["statement_result"]["group_sizes"] or ()) != len(members):
        raise AssertionError(f"The two groups do not hold all {len(members)} ballots.")
    return {"ballots": len(members), "seconds": round(seconds, 1)}


def send_ballots(url: str, consultation: Any, members: list[UUID]) -> None:
    """Send a ballot for each member, who belongs to one of two camps."""
    with process.session() as http:
        for member_id in members:
            rng, ballot = Random(member_id.int), []
            camp = rng.randrange(2)
            for index, statement in rng.sample([*enumerate(consultation["statements"])], ANSWERS):
                agrees = rng.random() < (0.8 if index % 2 == camp else 0.3)
                answer = "agree" if agrees else "disagree"
                ballot.append({"statement_id": statement["id"], "answer": answer})
            headers = {"Authorization": f"Bearer {answer_token(member_id, consultation['id'])}"}
            http.post(url, json={"ballot": ballot}, headers=headers, timeout=60).raise_for_status()


def rows(results: Results) -> Iterator[Row]:
    rate = results["ballots"] / results["seconds"]
    label = f"{results['ballots']:,} ballots of {ANSWERS} answers to one consultation"
    target = f"at least {TARGET_PER_SECOND} a second"
    yield Row(label, f"{rate:,.0f} a second", target, rate >= TARGET_PER_SECOND)
