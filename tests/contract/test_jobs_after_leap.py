"""Every job waits after a leap of the clock, unless it is listed here with its reason."""

import pytest

from infra.config import SERVICES
from infra.database.clock_leaps import MAX_STEP
from tests.support.declared_jobs import find_timers

SENDS = "People wait for it. Mail from before the leap stays in the queue."
ANSWERS = "It does what an officer has just asked for, and nothing expires by it."

RUNS_AFTER_LEAP = {
    "access.send_invitations": "It leaves an invitation that seems expired as it is.",
    "access.sync_suspensions": "A dismissed chair's systems must stop. It waits only a minute.",
    "mail.delete_expired_secrets": "It drops only unsent codes and links, which can be sent anew.",
    "mail.end_interrupted_deliveries": "It waits only seconds, for the mail server's reply.",
    "mail.pause_messages": "A dismissed officer's mail must stop. It leaves earlier mail alone.",
    "mail.prepare_messages": SENDS,
    "mail.send_other_mail": SENDS,
    "mail.send_secrets": SENDS,
    "mail.send_urgent_mail": SENDS,
    "mail.send_visitor_mail": SENDS,
    "membership.apply_imports": ANSWERS,
    "membership.check_readings": "The chairs must hear of a large reading at once.",
    "membership.publish_commitments": "It follows what officers have recorded.",
    "membership.publish_notices": "A member must hear of a changed membership at once.",
    "membership.read_imports": ANSWERS,
    "metrics.rebuild_after_loss": "It counts the stored events again.",
}


def test_only_listed_jobs_run_after_a_leap() -> None:
    running = {
        f"{service}.{name}"
        for service in SERVICES
        for name, timer in find_timers(service).items()
        if timer.runs_after_leap
    }
    assert running == RUNS_AFTER_LEAP.keys()


@pytest.mark.parametrize("service", SERVICES)
def test_service_reads_the_clock_often_enough_to_count_its_running_time(service: str) -> None:
    timers = find_timers(service).values()
    intervals = [timer.interval for timer in timers if timer.eager and not timer.runs_after_leap]
    assert min(intervals) < MAX_STEP.total_seconds()
