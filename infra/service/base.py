"""The routes and dependencies that all services share.

A service's class inherits from one mixin per feature, such as the register or the imports, and each
mixin inherits from `Service`. `Service` gives them three things:

- dependencies such as `self.database` and `self.caller`, which nameko fills in for each request
- hooks such as `prepare` and `check_caller`, which infra calls and a feature can override
- routes for health checks, monitoring, the API's documentation and the event feed
"""

from collections.abc import Collection, Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, Any, ClassVar
from uuid import UUID

from sqlalchemy.orm import Session

from infra.config import SERVICES, Config
from infra.contracts.call import Call
from infra.core.errors import Forbidden, Unavailable
from infra.database import Database, migrate
from infra.database.attempts import delete_expired_attempts
from infra.database.change_log import ChangeEntry
from infra.database.change_queries import (
    Changes,
    ChangesRequest,
    delete_expired_changes,
    list_changes,
)
from infra.database.queries import subtree_condition
from infra.database.receipts import delete_expired_receipts
from infra.events import feed_responses, feed_table
from infra.events.lag_report import Lag
from infra.events.subscription import BATCH_SIZE
from infra.localisation.time_fields import DayOrInstant
from infra.observability import outages, overload
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT
from infra.security.caller import Caller
from infra.security.encryption import Cipher
from infra.security.public_keys import SERVICE_PREFIX
from infra.service.conflicts import check_overrides, check_routes
from infra.service.dead_letters import DeadLetters
from infra.service.dependencies import (
    CallerProvider,
    DatabaseProvider,
    EventWaitProvider,
    RelayProvider,
    Shared,
    SubscriptionProvider,
    UnitsProvider,
)
from infra.service.gauges import Gauges, read_common_gauges
from infra.service.job_monitor import JobMonitor, JobsReport
from infra.service.record_log import RecordLog
from infra.service.route_monitor import RouteMonitor, RoutesReport
from infra.service.schemas import FeedPage, Liveness, OutagesReport, Readiness
from infra.service.timers import timer
from infra.service.unit_access import UnitAccess
from infra.transport.api.repetitions import NoVault, ReceiptVault
from infra.transport.http import RawResponse, Route, docs_page, not_found, openapi
from infra.transport.http.entrypoint import http
from infra.transport.rpc.internal import internal_rpc
from infra.validation.fields import QueryInt, QueryNames

OVERRIDABLE = (
    # Described in `Service` below.
    "batch_size",
    "check_caller",
    "check_settings",
    "find_page",
    "find_units_of_people",
    "handlers_share_commit",
    "hosts_others",
    "invalidate_caches",
    "no_erasure_reason",
    "open_receipt_vault",
    "open_session",
    "prepare",
    "read_gauges",
    # What the service adds to a person's export. See `person_exports.py`.
    "export_sections",
    "no_export_reason",
    "read_export",
    # Revokes the tokens in links that the service has issued. See `token_revocations.py`.
    "revoke_link_tokens",
    # Returns `self.units.tree(session)`, except in membership, which owns the units.
    "unit_tree",
)
"""The shared attributes that a feature's mixin may override.

Any other name that two mixins define is refused, because one would silently hide the other.
"""

LIST_CHANGES = {name: Call(name, "list_changes", ChangesRequest, Changes) for name in SERVICES}
"""For each service, the internal call with which membership reads that service's change log."""

ANY_LIST_CHANGES = LIST_CHANGES["membership"]
"""The calls differ only in their service, which `@internal_rpc` ignores, so any one will do."""


@dataclass(frozen=True, kw_only=True)
class FeedQuery:
    after: Annotated[int, QueryInt(0)] = 0
    """The feed position of the last event that you have read."""
    epoch: UUID | None = None
    """The `epoch` field of the last event you read, so that a failover or restore skips none."""
    since: Annotated[datetime | None, DayOrInstant()] = None
    """Begin at the first event of this day or instant, such as `2026-05-01T12:00:00Z`, or later."""


@dataclass(frozen=True, kw_only=True)
class EventsQuery(FeedQuery):
    limit: Annotated[int, QueryInt(1, 5000)] = 1000
    """The maximum number of events on the page."""
    names: Annotated[list[str] | None, QueryNames()] = None
    """Only events with these names, separated by commas."""


class Service(DeadLetters, UnitAccess):
    """The routes and dependencies that all services share."""

    name: ClassVar[str]
    core_operation: ClassVar[str]
    """The operation that the API reference shows first, below the service class's docstring."""

    batch_size: ClassVar[int] = BATCH_SIZE
    """The number of events handled per transaction. A larger batch delays HTTP requests longer."""

    handlers_share_commit: ClassVar[bool] = False
    """Whether all handlers of a batch run in one transaction, which saves commits.

    This can deadlock, unless no request or job locks the rows that the handlers lock.
    """

    no_erasure_reason: ClassVar[str | None] = None
    """Why the service need not handle `member_erased`. Without a reason, it must."""

    hosts_others: ClassVar[bool] = False
    """Whether this service's HTTP server hosts the other services when all run in one process.

    Each hosted service is mounted at `/<service>/`.
    """

    database = DatabaseProvider()  # The service's own database.
    caller = CallerProvider()  # Who made the request, according to its token.
    units = UnitsProvider()  # A cached copy of the tree of units.
    tokens = Shared(lambda resources: resources.tokens)
    settings = Shared(lambda resources: resources.settings)
    relay = RelayProvider()  # Publishes the events in the outbox.
    subscription = SubscriptionProvider()  # Reports the lag of incoming events, and retries them.
    event_wait = EventWaitProvider()  # Lets a request wait for other services' delayed events.
    gauges = Gauges()  # The values for Prometheus.
    job_monitor = JobMonitor()  # The faults of the background jobs.
    route_monitor = RouteMonitor()  # The routes that keep failing.
    record_log = RecordLog()  # Logs what became of reports, joins and completions.

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        # Fail at import if two features have chosen the same method name or URL.
        check_overrides(cls, OVERRIDABLE)
        check_routes(cls)

    @classmethod
    def prepare(cls, settings: Config, database: Database) -> None:
        """Startup hook: check or update the stored data against the party's configuration."""

    @classmethod
    def check_settings(cls, settings: Config, session: Session) -> None:
        """Raise Unavailable if the settings are incompatible with the stored data."""

    @classmethod
    def check_caller(cls, database: Database, caller: Caller) -> None:
        """Raise a Problem if the stored data shows that the caller's token has been revoked."""

    @classmethod
    def find_page(cls, path: str, settings: Config) -> RawResponse:
        """Return the page for a path that matches no route. The default is the 404 page."""
        return not_found.PAGE

    def open_session(
        self, route: Route, request: Mapping[str, Any]
    ) -> AbstractContextManager[Session]:
        """Open the transaction that a route's method gets as `session`."""
        return self.database.transaction() if route.writes else self.database.read_only()

    def open_receipt_vault(self) -> ReceiptVault:
        """Return what protects the receipts. A service with encrypted records overrides this."""
        return NoVault()

    def find_units_of_people(self, session: Session, ids: Collection[UUID]) -> Mapping[UUID, str]:
        """Return the present units of the people among `ids`, if access to records follows them.

        A repeated write's answer is withheld when one of them has left the caller's units.
        """
        return {}

    def invalidate_caches(self) -> None:
        """Drop cached responses. Services that cache responses override this."""

    def data_cipher(self) -> Cipher:
        return Cipher(self.settings.secrets.data_keys)

    @http("GET", "/health/live", scope=None, logs_only_failures=True, is_always_admitted=True)
    def check_live(self) -> Liveness:
        """Check that the process responds."""
        return Liveness()

    @http("GET", "/health/ready", scope=None, logs_only_failures=True)
    def check_ready(self) -> Readiness:
        """Check that the service is ready to take requests.

        The database must be migrated. If all services run in one process (embedded mode), the tree
        of units must also be loaded.
        """
        with self.database.probe() as session:
            if not migrate.is_ready(session.connection(), self.name):
                raise Unavailable("The database is not migrated: run samtal migrate.")
            self.check_settings(self.settings, session)
        # The units come from membership's events, so the tree is incomplete until those are read.
        is_loading = self.settings.embedded and self.subscription.is_catching_up("membership")
        with self.database.probe() as session:
            unit_count = len(self.units.tree(session))
        lacks_units = self.settings.embedded and unit_count == 0
        if is_loading or lacks_units:
            raise Unavailable("The organisation is not loaded yet. Try again in a few seconds.")
        return Readiness(units=unit_count, demo=self.settings.is_demo, programme=PROGRAMME.digest)

    @http("GET", "/prometheus", scope=None, logs_only_failures=True)
    def get_prometheus_metrics(self) -> RawResponse:
        """Get this process's metrics in the Prometheus format."""
        return RawResponse(
            self.gauges.render(self.read_gauges), "text/plain; version=0.0.4; charset=utf-8"
        )

    def read_gauges(self) -> None:
        """Update the gauges for a Prometheus scrape. Services can extend this with their own."""
        lag_report = self.subscription.lag_report()
        read_common_gauges(
            self.database, lag_report, self.job_monitor, publishing=not self.settings.embedded
        )

    @http("GET", "/openapi.json", scope=None)
    def get_openapi(self) -> dict[str, Any]:
        """Get the OpenAPI 3.1 document of this service's stable operations."""
        service_cls: type = type(self)
        return openapi.document(service_cls, stable=True)

    @http("GET", "/docs", scope=None)
    def docs(self) -> RawResponse:
        """Show this service's API documentation as a web page."""
        page = docs_page.page(self.name)
        return RawResponse(page, "text/html; charset=utf-8", headers=docs_page.PAGE_HEADERS)

    @http("GET", "/docs/<path:name>", scope=None)
    def docs_asset(self, name: str) -> RawResponse:
        """Get a static file of the API documentation page."""
        return RawResponse.tagged(*docs_page.asset(name))

    @http("GET", "/freshness", "events:read", logs_only_failures=True)
    def get_lag(self) -> Lag:
        """Get how far this service is behind in handling each other service's events."""
        lag = self.subscription.lag_report().report()
        # A client that sees no lag here expects its next request to show its latest changes. Drop
        # the cached responses, since they may be older than those changes.
        self.invalidate_caches()
        return lag

    @http("GET", "/jobs", "ops", logs_only_failures=True)
    def list_jobs(self) -> JobsReport:
        """List the service's background jobs, and whether each fails, skips records or hangs."""
        return self.job_monitor.report()

    @http("GET", "/failing-routes", "ops", logs_only_failures=True)
    def list_failing_routes(self) -> RoutesReport:
        """List the service's routes that keep failing, over HTTP or RPC, in any replica."""
        return self.route_monitor.report()

    @http("GET", "/outages", "ops", logs_only_failures=True)
    def list_outages(self) -> OutagesReport:
        """List what this process cannot use now, and any overload. This needs no database."""
        current = outages.list_current(self.name, self.database.shortage)
        return OutagesReport(outages=current, overload=overload.describe(self.name))

    # Only membership makes this call, and the token that it calls with has `person:export`.
    @internal_rpc(ANY_LIST_CHANGES, "person:export")
    def internal_list_changes(self, body: ChangesRequest) -> Changes:
        """List this service's changes in a unit and its descendants, newest first."""
        with self.database.read_only() as session:
            where = subtree_condition(ChangeEntry.unit, self.unit_tree(session), body.unit)
            return list_changes(session, where, body)

    @timer(interval=3600, eager=True)
    def delete_expired_attempts_and_changes(self) -> bool:
        # Attempts are the counts behind rate limits, and changes the entries of the change log.
        with self.database.transaction() as session:
            delete_expired_attempts(session)
            return delete_expired_changes(session)

    @timer(interval=3600, eager=True)
    def delete_old_receipts(self) -> bool:
        with self.database.transaction() as session:
            return delete_expired_receipts(session)

    @http(
        "GET",
        "/events",
        "events:read",
        response=FeedPage,
        in_stable_api=True,
        logs_only_failures=True,
    )
    def list_events(self, query: EventsQuery) -> RawResponse:
        """List the events that this service has published, in order of position.

        The list contains only the event types that the token grants.
        """
        names = feed_responses.select_names(self.name, self.caller.events, query.names)
        self._require_party_wide_token()
        # During an upgrade, a newer service may ask for an event that this version lacks.
        if not self.caller.subject.startswith(SERVICE_PREFIX):
            feed_responses.check_names_exist(self.name, query.names)
        start = _start_of(query)
        with self.database.read_only() as session:
            page = feed_table.read(
                session, start.after, query.limit, names, start.epoch, since=start.since
            )
        return RawResponse(feed_responses.render(page), "application/json")

    @http("GET", "/events.jsonl", "events:read", in_stable_api=True)
    def export_event_lines(self, query: FeedQuery) -> RawResponse:
        """Stream the events of the granted types as JSON Lines, from a position or a time."""
        names = feed_responses.select_names(self.name, self.caller.events)
        self._require_party_wide_token()
        start = _start_of(query)

        def read_chunk(
            rest: feed_responses.Unread | None,
        ) -> tuple[bytes, feed_responses.Unread | None]:
            """Return some lines, and the next call's `rest`, or None to end the stream.

            The first call gets None, and therefore reads from `start`.
            """
            return feed_responses.lines(self.database, rest or start, names)

        return RawResponse.streamed(read_chunk, "application/x-ndjson")

    def _require_party_wide_token(self) -> None:
        if self.caller.unit != ROOT:
            raise Forbidden(
                "The feed needs a token whose unit is the whole organisation. "
                f"Ask the operator for a connection with the unit {ROOT}."
            )


def _start_of(query: FeedQuery) -> feed_responses.Unread:
    """Return the place in the feed after which the caller wants to read."""
    epoch = None if query.epoch is None else str(query.epoch)
    return feed_responses.Unread(query.after, epoch, since=query.since)
