"""The long jobs that an officer starts, or that a service runs by itself."""

from concurrent.futures import ThreadPoolExecutor
from functools import partial
from random import Random
from typing import Any

from bench.full_size import records
from bench.full_size.installation import Installation, list_infrequent_jobs, poll
from bench.full_size.meter import measure_job
from bench.screens import LARGEST_BRANCH
from infra.config import SERVICES
from infra.localisation import clock
from tests.support.process import answer_token

SUBJECT = "Till alla medlemmar"
MAILING = {
    "unit": "SE",
    "subject": SUBJECT,
    "text": "## Hej\n\n" + "Välkommen till **årsmötet** i föreningen. " * 60,
}
HOUSEHOLDS = """(SELECT DISTINCT email_index, unit FROM member
    WHERE status = 'member' AND email_index IS NOT NULL) household"""
"""A unit's members who share an e-mail address get one mail together."""

RECEIVING_BRANCH = "1480"
ANSWERING_CLIENTS = 8
LONG_AGO_DAYS = 1500
"""Beyond the retention periods of former members and of the access log."""

STATEMENTS = [
    f"Satsa {how} på {what}"
    for how in ("mer", "mindre", "lika", "först", "sist")
    for what in ("skolan", "vården", "tågen", "bussarna", "skatten", "elen", "polisen", "hyrorna")
]


def measure_mailing(installation: Installation) -> None:
    call = installation.call
    with measure_job(installation, "a mailing to everybody", "mail") as meter:
        with meter.step("audience"):
            meter.items = call("POST", "mail", "/audience", {"unit": "SE"})["recipients"]
        mailing = call("POST", "mail", "/mailings", MAILING)
        poll(lambda: call("GET", "mail", f"/messages/{mailing['id']}")["is_finished"])
    # The relay's own list would hold every mail in memory.
    with (installation.relay.folder / "received").open(encoding="utf-8") as mails:
        received = sum(SUBJECT in mail for mail in mails)
    expected = installation.count("membership", HOUSEHOLDS)
    if received != expected:
        raise AssertionError(f"The relay got {received} of {expected} mails.")


def measure_consultation(installation: Installation) -> None:
    """Open a consultation for the whole party, let a fifth of the members answer, and close it."""
    call = installation.call
    member_ids = installation.sql(
        "membership",
        f"SELECT id FROM member WHERE status = 'member' LIMIT {installation.members // 5}",
    ).split()
    body = {"unit": "SE", "question": "Vad ska vi satsa på?", "statements": STATEMENTS}
    consultation = call("POST", "campaign", "/consultations", body | records.open_from_now())
    path = f"/consultations/{consultation['id']}"
    with (
        measure_job(installation, f"answers to {len(STATEMENTS)} statements", "campaign") as meter,
        ThreadPoolExecutor(ANSWERING_CLIENTS) as pool,
    ):
        meter.items = len(list(pool.map(partial(answer, installation, consultation), member_ids)))
    with measure_job(installation, "closing the consultation, with its results", "campaign"):
        call("POST", "campaign", f"{path}/close", {})
        call("GET", "campaign", f"{path}/results")


def answer(installation: Installation, consultation: Any, member_id: str) -> None:
    """Answer as a member of one of two camps, who follows the camp four times in five."""
    random = Random(member_id)
    camp = random.randrange(2)
    ballot = []
    for number, statement in enumerate(consultation["statements"]):
        agrees = (number % 2 == camp) == (random.random() < 0.8)
        ballot.append(
            {"statement_id": statement["id"], "answer": "agree" if agrees else "disagree"}
        )
    path = f"/consultations/{consultation['id']}/answers"
    token = answer_token(member_id, consultation["id"])
    installation.call("POST", "campaign", path, {"ballot": ballot}, token)


def measure_periodic_jobs(installation: Installation) -> None:
    today = f"date '{clock.today()}'"
    with measure_job(installation, "the daily count of young and union members", "membership"):
        installation.sql("membership", f"UPDATE segment_run SET counted_on = {today} - 1")
        installation.run_job("membership", "count_segments")
        # Another job may have started the count first.
        poll(lambda: installation.count("membership", f"segment_run WHERE counted_on >= {today}"))

    with measure_job(installation, "counting the year's volunteers and workplaces", "campaign"):
        installation.run_job("campaign", "count_years")

    records.add_access_log(installation, 1, LONG_AGO_DAYS)
    expired = f"access_log WHERE at < {today} - {LONG_AGO_DAYS}"
    label = "deleting expired entries of the access log"
    measure_removal(installation, label, "delete_expired_log_entries", expired)

    for service in SERVICES:
        with measure_job(installation, f"all infrequent jobs of {service}", service) as meter:
            for name in list_infrequent_jobs(service):
                with meter.step(name):
                    installation.run_job(service, name)


def measure_erasure(installation: Installation) -> None:
    """Make a former member due for erasure for every hundred members, and run the hourly job."""
    dates = ("joined_on", "left_on", "departure_recorded_on", "paid_until", "fee_recorded_on")
    installation.sql(
        "membership",
        f"""UPDATE member SET {", ".join(f"{name} = {name} - {LONG_AGO_DAYS}" for name in dates)}
            WHERE id IN (SELECT id FROM member WHERE status = 'left' ORDER BY id
                LIMIT {installation.members // 100})""",
    )
    due = f"member WHERE status = 'left' AND left_on <= date '{clock.today()}' - {LONG_AGO_DAYS}"
    measure_removal(installation, "erasing former members", "erase_former_members", due)


def measure_removal(installation: Installation, label: str, job: str, rows: str) -> None:
    """Run one of membership's jobs. Fails unless it leaves none of the SQL source `rows`."""
    due = installation.count("membership", rows)
    with measure_job(installation, label, "membership") as meter:
        installation.run_job("membership", job)
        installation.wait_until_current()
        meter.items = due
    if left := installation.count("membership", rows):
        raise AssertionError(f"{job} has left {left} of {due} rows.")


def measure_merge(installation: Installation) -> None:
    members = f"member WHERE unit = '{LARGEST_BRANCH}' AND status = 'member'"
    moving = installation.count("membership", members)
    with measure_job(
        installation, "merging the largest branch into another", "membership"
    ) as meter:
        with meter.step("request"):
            path = f"/units/{LARGEST_BRANCH}/merge"
            installation.call("POST", "membership", path, {"into": RECEIVING_BRANCH})
        poll(lambda: installation.count("membership", members) == 0)
        installation.wait_until_current()
        meter.items = moving
