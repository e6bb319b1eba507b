"""Floods one route at a time with ten times what it can serve, while officers go on reading.

Set BENCH_CODE to the folder of another version of Samtal to flood that version instead.
"""

import asyncio
import math
import os
import re
import resource
import secrets
import sys
from collections.abc import Iterator, Sequence
from functools import cache
from pathlib import Path
from typing import NamedTuple
from uuid import uuid4

import yaml

from bench import large_bodies
from bench.flood import Answer, NewRequest, Probe, Request, Target, flood, measure_capacity
from bench.limits import AT_MOST
from bench.load import new_conversation
from bench.posting import run_peer
from bench.results import Results, Row, size
from bench.system import BRANCHES, System, start_system
from infra.config import SERVICES
from infra.localisation import clock
from infra.localisation.texts import ADDRESSES
from infra.transport.api.results import AT_CAPACITY
from tests.support.gateway import gateway
from tests.support.process import PROJECT

FACTOR = size(10, smoke=2)
FLOOD_SECONDS = size(8, smoke=2)
CAPACITY_SECONDS = size(2, smoke=1)
MAX_CLIENTS = 4000
"""Each needs two of the gateway's connections, of which one worker has 8,192."""

TOKENS = 100
"""The clients share this many tokens, so that the gateway's limit per token stops none of them."""

READS = {
    "membership": "/members?unit=0180&limit=20",
    "campaign": "/activities?unit=0180",
    "access": "/unit-tree/0180",
}
PEAK_KB = re.compile(r"VmHWM:\s*(\d+)")
PATHS = ("directly", "through the gateway")


class Flood(NamedTuple):
    service: str
    new_request: NewRequest


def measure(home: Path) -> Results:
    _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    code = Path(os.environ.get("BENCH_CODE", PROJECT))
    results: Results = {}
    with (
        start_system(home, SERVICES, code=code) as system,
        gateway(home, services=system.ports) as (url, _),
    ):
        targets = Target(system.ports), Target(system.ports, int(url.rpartition(":")[2]))
        memory = measure_memory(system)
        floods = list_floods(system)
        for name, (service, new_request) in floods.items():
            clients = count_clients(targets[0], new_request)
            probes = list_probes(system, service)
            results[name] = {"clients": clients}
            for path, target in zip(PATHS, targets, strict=True):
                system.wait_for_consumers()
                run = flood(target, new_request, clients, FLOOD_SECONDS, probes)
                results[name][path] = summarise(*asyncio.run(run))
                print(
                    f"  {name}, {clients} clients, {path}: {results[name][path]}", file=sys.stderr
                )
        system.wait_for_consumers()
        with run_peer(system) as port:
            peer = Target({"campaign": port})
            new_request = floods["conversations"].new_request
            count_clients(peer, new_request)  # Warm-up run.
            run = flood(peer, new_request, results["conversations"]["clients"], FLOOD_SECONDS, {})
            return {"floods": results, "peer": summarise(*asyncio.run(run)), "memory": memory}


def measure_memory(system: System) -> Results:
    """Flood services with their largest bodies, and return each one's peak and limit in MB."""
    recipient = {"unit": large_bodies.BRANCH, "name": "Bo Ek", "email": "bo@example.se"}
    recipient |= {"joined_on": str(clock.today()), "source": "digital"}
    system.post_batch("membership", "/members/batch", [recipient])
    compose = yaml.safe_load((PROJECT / "docker-compose.yml").read_text(encoding="utf-8"))
    results = {}
    for name, new_request in large_bodies.list_requests(system.services["mail"].token()).items():
        run = flood(Target(system.ports), new_request, large_bodies.CLIENTS, FLOOD_SECONDS, {})
        answers, _ = asyncio.run(run)
        if not any(answer.is_served for answer in answers):
            raise AssertionError(answers[0])
        status = Path(f"/proc/{system.services[name].process.pid}/status").read_text("utf-8")
        limit = compose["services"][name]["deploy"]["resources"]["limits"]["memory"]
        results[name] = [int(PEAK_KB.findall(status)[0]) // 1024, int(limit.removesuffix("M"))]
    return results


def count_clients(target: Target, new_request: NewRequest) -> int:
    asyncio.run(measure_capacity(target, new_request, 1))  # Warm-up run.
    per_second = asyncio.run(measure_capacity(target, new_request, CAPACITY_SECONDS))
    return min(round(FACTOR * per_second), MAX_CLIENTS)


def list_floods(system: System) -> dict[str, Flood]:
    token = cache(lambda number: system.services["access"].token(subject=f"client-{number}"))

    def person(number: int) -> dict[str, object]:
        name = "".join(chr(ord("a") + int(digit)) for digit in str(number))
        return {"unit": BRANCHES[number % len(BRANCHES)], "name": f"Bo Ek{name}"}

    def register(number: int) -> Request:
        details = {"id": str(uuid4()), "joined_on": str(clock.today()), "source": "digital"}
        return Request("membership", "/members", person(number) | details, token(number % TOKENS))

    def report(number: int) -> Request:
        body = new_conversation(number)
        return Request("campaign", "/conversations", body, token(number % TOKENS))

    def join(number: int) -> Request:
        details = {"email": f"bo{number}@example.se", "birth_date": "1990-01-01", "consent": True}
        body = person(number) | details | {"token": secrets.token_urlsafe(32)}
        return Request("membership", "/joining", body)

    def visit(number: int) -> Request:
        # In two languages, the branches have more pages than the cache holds.
        language, branch = divmod(number % (2 * len(BRANCHES)), len(BRANCHES))
        query = f"lang={('sv', 'en')[language]}"
        return Request("access", f"{ADDRESSES['meet']}/{BRANCHES[branch]}?{query}")

    return {
        "registrations": Flood("membership", register),
        "conversations": Flood("campaign", report),
        "public pages": Flood("access", visit),
        # This comes last, because its codes would delay those for signing in.
        "joining forms": Flood("membership", join),
    }


def list_probes(system: System, service: str) -> dict[str, Probe]:
    def ask_for_code(number: int) -> Request:
        return Request("access", "/sign-in/code", {"email": f"bo{number}@example.se"})

    token = system.services[service].token(subject="officer")
    probes = {
        "reads": Probe(lambda _: Request(service, READS[service], token=token), 0.2),
        "live": Probe(lambda _: Request(service, "/health/live"), 0.5),
        "ready": Probe(lambda _: Request(service, "/health/ready"), 0.5),
    }
    return probes | {"sign_in": Probe(ask_for_code, 1)} if service == "access" else probes


def summarise(answers: Sequence[Answer], probed: dict[str, list[Answer]]) -> Results:
    """Return the 99th percentile of the times, and pairs of how many went well, and of how many."""
    refusals = [answer for answer in answers if not answer.is_served]
    is_good = [AT_CAPACITY.encode() in one.refusal and one.seconds <= 1 for one in refusals]
    results = {
        "served": [len(answers) - len(refusals), len(answers)],
        "refusals": [sum(is_good), len(refusals)],
        "p99_seconds": _percentile_99(answers),
        "refusal_p99_seconds": _percentile_99(refusals),
    }
    for name, probes in probed.items():
        max_seconds = 1 if name == "reads" else 5  # Kubernetes waits five seconds for a probe.
        is_good = [probe.is_served and probe.seconds <= max_seconds for probe in probes]
        results[name] = [sum(is_good), len(probes)]
    return results


def _percentile_99(answers: Sequence[Answer]) -> float:
    times = sorted(answer.seconds for answer in answers)
    return round(times[math.ceil(0.99 * len(times)) - 1], 2) if times else 0


def rows(results: Results) -> Iterator[Row]:
    for name, by_path in results["floods"].items():
        runs = [by_path[path] for path in PATHS]
        label = f"a flood of {name} from {by_path['clients']:,} clients, {' and '.join(PATHS)}"
        yield Row(f"{label}: served", _describe_shares([run["served"] for run in runs]))
        quick = (
            _share_row("… refusals within a second, as overload", runs, ["refusals"], 99),
            _share_row("… officers' reads served within a second", runs, ["reads"], 99),
        )
        yield from map(_only_reported, quick) if name == "conversations" else quick
        yield _share_row("… health checks passed", runs, ["live", "ready"], 100)
        if "sign_in" in runs[0]:
            yield _share_row("… requests for a sign-in code served", runs, ["sign_in"], 100)
        times = [run["p99_seconds"] for run in runs]
        row = Row("… time to any answer, 99th percentile", "{} and {} s".format(*times))
        if name == "conversations":
            peer = results["peer"]["p99_seconds"]
            most = AT_MOST["time to an answer in a flood"]
            result = f"{row.result} (FastAPI, directly: {peer} s)"
            row = Row(row.label, result, f"at most {most} × FastAPI's", max(times) <= most * peer)
        yield row
    most = AT_MOST["percent of a container's memory"]
    for service, (peak, limit) in results["memory"].items():
        label = f"the memory of {service}, in a flood of its largest bodies"
        yield Row(label, f"{peak} of {limit:,} MB", f"at most {most} %", 100 * peak <= most * limit)


def _only_reported(row: Row) -> Row:
    """docs/contributing/benchmarks.md says why a flood of conversations misses two targets."""
    return Row(row.label, row.result + ("" if row.is_met else ": **below the target of 99 %**"))


def _share_row(label: str, runs: Sequence[Results], keys: Sequence[str], percent: int) -> Row:
    shares = [[sum(run[key][part] for key in keys) for part in (0, 1)] for run in runs]
    is_met = all(100 * good >= percent * total for good, total in shares)
    limit = "all" if percent == 100 else f"at least {percent} %"
    return Row(label, _describe_shares(shares), limit, is_met)


def _describe_shares(shares: Sequence[Sequence[int]]) -> str:
    return ", and ".join(f"{good:,} of {total:,}" for good, total in shares)
