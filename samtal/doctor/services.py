"""Checks that each service does its work: its lag, dead letters, jobs, routes and outages."""

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from datetime import datetime, timedelta

import click

from infra.config import Config
from infra.database.restarts import count_crashes
from infra.localisation import clock
from infra.observability.remedies import start_command
from samtal.client import Client, Json
from samtal.doctor.finding import Finding
from samtal.installation.migrate import open_database

RECENT = timedelta(hours=1)
MAX_DEAD_LETTERS = 500
MAX_LAG_SECONDS = 10.0

SEE_OTHER_LINES = "If no other line names the cause, read the service's log."
OVERLOAD = (
    "has refused work {refused:,} times in {seconds} s for lack of capacity, mostly {operation}. "
    "If one system sends that, let it slow down or send batches. Otherwise, add a replica"
)
JOB_PROBLEMS = {
    "retrying": "has just failed, and is retried: {error}. {advice}",
    "failing": "keeps failing, and is retried: {error}. {advice}",
    "skipping": "keeps skipping one or more records, and handles the rest: {error}. {advice}",
    "stalled": "has stopped running, because a run does not end. Restart {service}",
}


def outage_findings(client: Client, running: Sequence[str]) -> Iterator[Finding]:
    """Yield a failure for a lasting outage, a note for a brief one, and a task for an overload."""
    for service in running:
        # The other checks name a service that does not answer.
        with suppress(click.ClickException):
            report = client.get_once(service, "/outages")
            if overload := report.get("overload"):
                text = OVERLOAD.format(**overload)
                name = f"{service} overload"
                yield Finding(True, name, text, remark="to do", summary="overloaded")
            for outage in report["outages"]:
                # Most remedies say "run samtal doctor", which is no help in its own output.
                remedy = SEE_OTHER_LINES if "doctor" in outage["remedy"] else outage["remedy"]
                text = f"began {outage['seconds']} s ago: {outage['error'].rstrip('.')}. {remedy}"
                kind = f"{outage['down']} outage"
                finding = Finding(False, f"{service} {kind}", text, summary=kind)
                yield finding if outage["is_lasting"] else finding._replace(ok=True, remark="note")


def restart_findings(settings: Config, service: str) -> list[Finding]:
    """Return a failure if the service keeps restarting, whether or not it is running now."""
    if settings.embedded and not (settings.home / f"{service}.db").exists():
        return []
    with open_database(settings, service) as database, database.read_only() as session:
        crashes = count_crashes(session)
    text = (
        f"it keeps restarting, and has crashed {crashes} times in a row. Read its log. If that "
        "shows no error, check whether it was killed for lack of memory. Then run: "
        f"{start_command() if settings.embedded else start_command(service)}"
    )
    finding = Finding(False, f"{service} restarts", text, summary="keeps restarting")
    return [finding] if crashes else []


def job_findings(client: Client, service: str) -> Iterator[Finding]:
    jobs = client.get_once(service, "/jobs")["jobs"]
    unwell = [job for job in jobs if job["state"] != "well"]
    if not unwell:
        text = f"{len(jobs)} of {len(jobs)} well"
        yield Finding(True, f"{service} jobs", text, summary=f"jobs {text}")
    for job in unwell:
        name = job["name"]
        state = job["state"]
        advice = f"Look for outage_started in the log of {service}"
        if request_id := job.get("request_id"):
            advice = _follow_advice(request_id)
        text = JOB_PROBLEMS[state].format(error=job["error"], service=service, advice=advice)
        finding = Finding(False, f"{service} job {name}", text, summary=f"{name} is {state}")
        yield finding._replace(ok=True, remark="note") if state == "retrying" else finding


def route_findings(client: Client, service: str) -> Iterator[Finding]:
    """Yield a failure for each route that fails now, and a task if it may have been repaired."""
    report = client.get_once(service, "/failing-routes")
    # During an upgrade, an older service may answer, which does not have the field.
    for refused in report.get("connections", []):
        yield _refusal_finding(service, refused)
    for route in report["routes"]:
        name = f"{service} route {route['operation']}"
        summary = f"{route['operation']} is failing"
        details = f"{route['error']}. {_follow_advice(route['request_id'])}"
        if route["is_recent"]:
            yield Finding(False, name, f"keeps failing: {details}", summary=summary)
        else:
            failed_at = datetime.fromisoformat(route["failed_at"]).astimezone(clock.TIME_ZONE)
            text = f"kept failing until {failed_at:%Y-%m-%d %H:%M}, and has not succeeded since"
            yield Finding(True, name, f"{text}: {details}", remark="to do", summary=summary)


def _refusal_finding(service: str, refused: Json) -> Finding:
    """Return a task, because another system's fault must not make Samtal count as unhealthy."""
    name = f"connection {refused['name']}"
    text = (
        f"its last {refused['count']} writes were all refused. The latest got the error "
        f"{refused['error']}. Tell the system's owner. {_follow_advice(refused['request_id'])}"
    )
    return Finding(True, f"{service} {name}", text, remark="to do", summary=f"{name} is refused")


def _follow_advice(request_id: str) -> str:
    return f"Run: samtal logs follow {request_id}"


def _lag_finding(service: str, sources: list[Json]) -> Finding:
    name = f"{service} lag"
    if unknown := [source["source"] for source in sources if source["behind_seconds"] is None]:
        text = (
            f"unknown, because {service} cannot read the feed of {', '.join(unknown)}. Its log "
            "says why, under outage_started"
        )
        return Finding(False, name, text, summary="lag unknown")
    seconds = max((source["behind_seconds"] for source in sources), default=0)
    lag = f"{sum(source['behind_events'] for source in sources)} events ({seconds:.1f} s)"
    text = lag
    if late := [
        source["source"] for source in sources if source["behind_seconds"] > MAX_LAG_SECONDS
    ]:
        text += (
            f" behind {', '.join(late)}. A service fetches missed events by itself within a "
            f"minute. If the lag does not shrink, read the log of {service}"
        )
    return Finding(not late, name, text, summary=f"lag {lag}")


def event_findings(client: Client, service: str, sources: Collection[str]) -> Iterator[Finding]:
    """Check the service's dead letters, and its lag behind `sources`."""
    report = client.get_once(service, "/freshness")
    recent = _count_recent_dead_letters(client, service) if report["dead_letters"] else 0
    yield _lag_finding(service, [lag for lag in report["sources"] if lag["source"] in sources])
    stopped = report["exhausted"]
    text = "none"
    if report["dead_letters"]:
        text = f"{report['dead_letters']}, of which {stopped} are not retried automatically"
    if recent:
        text += (
            f". {recent}{' or more' if recent == MAX_DEAD_LETTERS else ''} are from the last hour"
        )
    if stopped or recent:
        text += f". List them with: samtal dead-letters list --subscription {service}"
    summary = f"dead letters {report['dead_letters']}"
    yield Finding(not (stopped or recent), f"{service} dead letters", text, summary=summary)


def _count_recent_dead_letters(client: Client, service: str) -> int:
    since = clock.now() - RECENT
    dead_letters = client.get_once(service, f"/dead-letters?limit={MAX_DEAD_LETTERS}")["items"]
    return sum(
        datetime.fromisoformat(dead_letter["first_failed_at"]) > since
        for dead_letter in dead_letters
    )
