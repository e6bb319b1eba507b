"""`samtal watch`: the long-running process that monitors an installation and takes its backups.

In each round, the `Watcher` runs the doctor's checks, starts the background jobs that are due, and
sends the result to the status page. The `Notifier` decides when to mail the operator.

A "finding" is the result of one check, and a "cause" is a failure that no other failure explains.

The watcher is not a nameko service, so it can send mail while the database or the broker is down.
"""

import signal
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path
from threading import Thread

import click
import structlog

from infra import config
from infra.config import SERVICES, Config
from infra.core.version import FORMAT, version
from infra.observability import logging
from samtal.backup.nightly import back_up_if_due
from samtal.client import Client, Json
from samtal.doctor.checks import DATABASES, DoctorRun
from samtal.doctor.finding import (
    NIGHTLY_BACKUP,
    OPERATOR_MAIL,
    RENEWAL,
    VERIFICATION,
    Finding,
    describe_error,
    list_causes,
    list_needing_attention,
    list_skipped,
    state_of,
)
from samtal.integrations.excess_access import remove_excess_access
from samtal.keys import certificate
from samtal.monitoring.notifier import Notifier
from samtal.monitoring.verify import verify_if_due
from services.access.pages.status import MAX_PROBLEM_LENGTH, MAX_PROBLEMS, PARTS, Part

log = structlog.get_logger(__name__)

INTERVAL_SECONDS = 15
DETAILS_INTERVAL_SECONDS = 120
"""The interval of the detailed checks. It is long because mail servers limit logins."""

START_SECONDS = 300
"""How long Samtal may take to start before failing checks are mailed to the operator."""

RENEWAL_INTERVAL_SECONDS = 3600
MAX_RETRY_SECONDS = 300


@click.command("watch")
@click.argument("folder", required=False, type=click.Path(path_type=Path, readable=False))
def command(folder: Path | None) -> None:
    """Run the doctor's checks until stopped, and mail SAMTAL_OPERATOR_EMAIL when they change.

    The status page and /health show the result. The command also renews the certificate, takes
    revoked access from the broker's users, and runs `samtal verify` every night. With FOLDER, it
    takes a backup there every night, and deletes those older than 30 days. SAMTAL_BACKUP_MINUTES
    adds backups in between.
    """
    settings = config.load(decrypts=folder is not None)
    logging.setup(settings.log_level, settings.log_format, settings.replica, "watch")
    log.info("process_started", version=version(), format=FORMAT)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    watcher = Watcher(settings, folder)
    with suppress(KeyboardInterrupt):
        while True:
            watcher.run_round()
            time.sleep(INTERVAL_SECONDS)


class WatcherJob:
    """A background job, such as the nightly backup. A failed job is retried with backoff.

    Without `pause_seconds`, it may start in every round, and `work` itself decides whether
    anything is due.
    """

    def __init__(
        self, name: str, part: Part, work: Callable[[], None], pause_seconds: int = 0
    ) -> None:
        self._name = name
        self._part = part
        self._work = work
        self._pause_seconds = pause_seconds
        self._thread: Thread | None = None
        self._due_at = 0.0
        self._retry_seconds = 0.0
        self.failures: list[Finding] = []
        """The findings to report: the error of the job's last attempt, if that failed."""

    def start_if_due(self) -> None:
        is_running = self._thread is not None and self._thread.is_alive()
        if not is_running and time.monotonic() >= self._due_at:
            self._thread = Thread(target=self._run, daemon=True)
            self._thread.start()

    def _run(self) -> None:
        try:
            self._work()
            self.failures = []
            self._retry_seconds = 0
        except Exception as error:
            error_text = describe_error(self._name, error)
            self.failures = [Finding(ok=False, name=self._name, text=error_text, part=self._part)]
            self._retry_seconds = min(2 * self._retry_seconds + 1, MAX_RETRY_SECONDS)
            log.warning("watcher_job_failed", job=self._name, error=self.failures[0].text)
        self._due_at = time.monotonic() + max(self._pause_seconds, self._retry_seconds)


class DetailedChecks:
    """The doctor's slower checks, whose findings are reused for several rounds."""

    def __init__(self) -> None:
        self.findings: list[Finding] = []
        self._due_at = time.monotonic()
        self._failed_then: set[str] = set()

    def are_due(self, failed: set[str]) -> bool:
        """Whether it is time, or the essential checks that have `failed` are others than before."""
        return time.monotonic() >= self._due_at or failed != self._failed_then

    def run(self, doctor_run: DoctorRun, failed: set[str]) -> None:
        self.findings = list(doctor_run.check_details())
        self._due_at = time.monotonic() + DETAILS_INTERVAL_SECONDS
        self._failed_then = failed


class Watcher:
    def __init__(self, settings: Config, folder: Path | None) -> None:
        self._settings = settings
        self._client = Client(settings, ["ops"])
        self._notifier = Notifier(settings)
        self._mail = WatcherJob(OPERATOR_MAIL, "mail", self._notifier.send_unsent)
        renew = partial(certificate.renew, settings)
        self._renewal = WatcherJob(RENEWAL, "certificate", renew, RENEWAL_INTERVAL_SECONDS)
        self._backup: WatcherJob | None = None
        if folder:
            back_up = partial(back_up_if_due, settings, folder)
            self._backup = WatcherJob(NIGHTLY_BACKUP, "backup", back_up)
        self._verification = WatcherJob(VERIFICATION, "services", partial(verify_if_due, settings))
        self._revocation = WatcherJob(
            "revocation", "broker", partial(remove_excess_access, settings)
        )
        self._details = DetailedChecks()
        self._has_worked = False
        """Whether Samtal has been seen working, after which a failure is no longer a slow start."""
        self._start_deadline = time.monotonic() + START_SECONDS

    def run_round(self) -> None:
        try:
            findings = self._examine()
        except Exception as error:
            findings = [Finding(ok=False, name="watcher", text=describe_error("watcher", error))]
        causes = list_causes(findings)
        is_starting = not self._has_worked and time.monotonic() < self._start_deadline
        if not is_starting:
            self._notifier.observe(list_needing_attention(findings), list_skipped(findings))
        self._mail.start_if_due()
        logging.DEDUPLICATOR.log_repeats()
        if any(cause.name == "database" for cause in causes):
            return  # The access service could not store the report.
        # Ignore errors, because the status page itself shows when reports stop arriving.
        with suppress(click.ClickException):
            parts = [_describe_part(part, findings, causes) for part in PARTS]
            self._client.put("access", "/status", {"parts": parts})

    def _examine(self) -> list[Finding]:
        """Run the checks, start the jobs that are due, and return all current findings."""
        doctor_run = DoctorRun(self._settings)
        findings = doctor_run.check_essentials()
        self._remove_excess_access(doctor_run, findings)
        self._has_worked |= doctor_run.essentials_work
        failed = {key for finding in findings if not finding.ok for key in finding.keys}
        # The notifier mails a change once it has seen it in two rounds. Reused findings would
        # confirm themselves, so run the checks again while a change is unreported.
        is_due = self._details.are_due(failed) or self._notifier.has_unreported_change
        if is_due:
            self._details.run(doctor_run, failed)
        findings += self._verify(doctor_run, is_due=is_due)
        findings += self._renew_certificate(findings)
        findings += self._back_up(doctor_run)
        return findings + self._details.findings + self._mail.failures

    def _verify(self, doctor_run: DoctorRun, *, is_due: bool) -> list[Finding]:
        """Start the job that verifies the counters if it can run, and return what to report."""
        if skipped := doctor_run.skip(VERIFICATION, (*DATABASES, *SERVICES)):
            return skipped
        if is_due or self._verification.failures:  # A retry does not wait for the detailed checks.
            self._verification.start_if_due()
        return self._verification.failures

    def _remove_excess_access(self, doctor_run: DoctorRun, findings: Sequence[Finding]) -> None:
        """Start the job that narrows broker users. If it fails, the check "broker users" does."""
        can_compare = "access" in doctor_run.running and state_of("broker", findings) != "failing"
        if self._settings.broker_api and can_compare:
            self._revocation.start_if_due()

    def _renew_certificate(self, findings: Sequence[Finding]) -> list[Finding]:
        """Start the renewal if it is due, and return the failures to report."""
        self._renewal.start_if_due()
        # A failed renewal is retried for days, so report it only once the certificate check fails.
        if state_of("certificate", findings) == "failing":
            return self._renewal.failures
        return []

    def _back_up(self, doctor_run: DoctorRun) -> list[Finding]:
        """Start a backup if it is due and the databases can be read, and return what to report."""
        if self._backup is None:
            return []
        if skipped := doctor_run.skip(NIGHTLY_BACKUP, DATABASES):
            return skipped
        self._backup.start_if_due()
        return self._backup.failures


def _describe_part(part: Part, findings: Sequence[Finding], causes: Sequence[Finding]) -> Json:
    """Return one part of the status page, as the access service expects it."""
    problems = [
        {"check": cause.name, "text": " ".join(cause.text.split())[:MAX_PROBLEM_LENGTH]}
        for cause in causes
        if cause.part == part
    ]
    return {
        "name": part,
        "state": state_of(part, findings),
        "time": next(
            (finding.time for finding in findings if finding.part == part and finding.time), None
        ),
        "problems": problems[:MAX_PROBLEMS],
    }
