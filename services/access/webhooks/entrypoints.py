"""The routes that manage webhooks, and the provider that runs their deliverer.

A connection may read and retry its own webhook. Only a party chair or the operator may use the
other routes. The use cases check that, and recent authentication, when they lock the webhook.
"""

from ipaddress import ip_network
from typing import Any
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.config.secrets import derive_webhook_keys
from infra.core.errors import ConfigError, NotFound, Unavailable, invalid
from infra.events.feed import END_OF_FEED
from infra.security.encryption import Cipher
from infra.service import http
from infra.service.dependencies import Provider
from infra.service.event_handlers import SubscriptionRunner
from infra.transport.workers import spawn_thread
from infra.validation.schema import EmptyRequest
from services.access.connections.new_secrets import secret_bytes
from services.access.connections.use_cases import check_manager
from services.access.dependencies import AccessBase
from services.access.members import owners
from services.access.webhooks import permissions, replays, schemas, signing_secrets, use_cases
from services.access.webhooks.deliverer import Deliverer
from services.access.webhooks.gauges import read_webhook_gauges
from services.access.webhooks.models import FeedPosition, Webhook
from services.access.webhooks.sender import SendFailed
from services.access.webhooks.url_policy import HostNotFound, UrlRefused, parse, resolve
from services.access.webhooks.use_cases import FeedStart


class DelivererProvider(Provider):
    """Runs the thread that posts events to webhooks, for as long as the service runs."""

    runner = SubscriptionRunner()
    """The service's shared event consumer, whose clients for reading the feeds are reused here."""

    def setup(self) -> None:
        secrets = self.resources.settings.secrets
        keys = secrets.webhook_keys or derive_webhook_keys(secrets.data_keys)
        if not keys:
            raise ConfigError("SAMTAL_WEBHOOK_KEY is missing: set it, or SAMTAL_DATA_KEY")
        allowed = [ip_network(network) for network in self.resources.settings.webhook_networks]
        feeds = self.runner.feeds()
        self._deliverer = Deliverer(self.resources.database, Cipher(keys), feeds, allowed)

    def start(self) -> None:
        self._thread = spawn_thread(self.container, self._deliverer.run)

    def get_dependency(self, worker_ctx: Any) -> Deliverer:
        return self._deliverer

    def stop(self) -> None:
        """Stop the webhook thread, and wait for the events that it is sending."""
        self._deliverer.stopping.set()
        self._thread.wait()


class WebhookEntrypoints(AccessBase):
    deliverer = DelivererProvider()

    @http("GET", "/webhooks", "access:settings", logs_only_failures=True)
    def list_webhooks(self, session: Session) -> schemas.WebhookList:
        """List the connections' webhooks, with the status of their deliveries."""
        check_manager(session, self.caller)
        webhooks = session.scalars(select(Webhook).order_by(Webhook.name))
        items = [
            use_cases.describe(session, self.deliverer.cipher, webhook) for webhook in webhooks
        ]
        return schemas.WebhookList(items=items)

    @http("GET", "/webhooks/<connection>", "access:webhook", in_stable_api=True)
    def get_webhook_state(self, session: Session, connection: str) -> schemas.WebhookState:
        """Get the state of a connection's webhook, with its recent attempts.

        Every connection has the scope, but only for its own webhook.
        """
        return use_cases.describe_state(session, self._get_own(session, connection))

    @http(
        "POST",
        "/webhooks/<connection>/retry",
        "access:webhook",
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def retry_webhook(
        self, session: Session, connection: str, body: EmptyRequest
    ) -> schemas.WebhookState:
        """Send a webhook's failed events again now, also if Samtal has given up.

        Every connection has the scope, but only for its own webhook. The events are sent within
        seconds of the response.
        """
        webhook = self._get_own(session, connection)
        permissions.check_not_suspended(webhook)
        use_cases.retry_now(session, connection)
        return use_cases.describe_state(session, webhook)

    @http("POST", "/connections/<name>/webhook", "access:settings")
    def create_webhook(self, name: str, body: schemas.WebhookRequest) -> schemas.WebhookSecret:
        """Create a webhook that posts events to the system `name`. Needs recent authentication."""
        self._check_may_grant(body)
        starts = self._read_feed_ends(body.events)
        if body.from_start:
            starts = {source: FeedStart(end.epoch, position=0) for source, end in starts.items()}
        cipher = self.deliverer.cipher
        secret = self._new_secret(name, body.secret_id)
        with self.database.transaction() as session:
            use_cases.create(session, self.caller, cipher, name, body, starts, secret)
        return schemas.WebhookSecret(secret=secret)

    @http("PUT", "/connections/<name>/webhook", "access:settings")
    def change_webhook(self, name: str, body: schemas.WebhookEdit) -> schemas.WebhookResponse:
        """Change a webhook, keeping its backlog. Needs recent authentication."""
        with self.database.transaction() as session:
            webhook = use_cases.get_for_change(session, self.caller, name)
            is_granting = permissions.grants_more(webhook, body)
        # These steps call other services, so they run between the transactions. A change that only
        # removes events skips them, because it must work even while those services are down.
        starts = {}
        if is_granting:
            self._check_may_grant(body)
            starts = self._read_feed_ends(body.events)
        with self.database.transaction() as session:
            webhook = use_cases.get_for_change(session, self.caller, name)
            use_cases.check_unchanged(webhook, body)
            # The lock was released, so the skipped steps may have become necessary.
            if not is_granting and permissions.grants_more(webhook, body):
                raise Unavailable("Somebody else has just changed the webhook. Try again.")
            permissions.check_may_follow(self.caller, webhook.events)
            permissions.check_may_redirect(self.caller, webhook, body)
            use_cases.change(session, self.caller, self.deliverer.cipher, webhook, body, starts)
            return use_cases.describe(session, self.deliverer.cipher, webhook)

    @http("DELETE", "/connections/<name>/webhook", "access:settings")
    def remove_webhook(self, session: Session, name: str) -> EmptyRequest:
        """Remove a system's webhook, but keep its connection. Needs recent authentication."""
        use_cases.remove(session, self.caller, name)
        return EmptyRequest()

    @http("POST", "/connections/<name>/webhook/secret", "access:settings")
    def rotate_webhook_secret(
        self, name: str, body: schemas.RotationRequest
    ) -> schemas.WebhookSecret:
        """Create a new signing secret for a webhook. Needs recent authentication.

        The caller becomes the webhook's owner, which lifts a suspension. For `overlap_seconds`,
        requests are also signed with the earlier secrets, unless the webhook was suspended.
        """
        cipher = self.deliverer.cipher
        overlap = body.overlap_seconds
        self.require_current_roles()
        secret = self._new_secret(name, body.id)
        with self.database.transaction() as session:
            use_cases.rotate_secret(session, self.caller, cipher, name, overlap, secret)
        return schemas.WebhookSecret(secret=secret)

    @http("POST", "/connections/<name>/webhook/replay", "access:settings")
    def replay_webhook(self, name: str, body: schemas.ReplayRequest) -> schemas.ReplayResponse:
        """Resume a delivery now, or resend or skip events. Needs recent authentication."""
        moves = []
        if body.moves_webhook:
            with self.database.transaction() as session:
                webhook, feeds = self._lock_for_replay(session, name, body)
            moves = [replays.plan(self.deliverer, webhook, feed, body) for feed in feeds]
        with self.database.transaction() as session:
            self._lock_for_replay(session, name, body)
            moved = replays.apply(session, name, body, moves)
        replays.log_replays(name, moved)
        return schemas.ReplayResponse(moves=moved)

    @http(
        "POST",
        "/connections/<name>/webhook/test",
        "access:settings",
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def send_test_event(self, name: str, body: EmptyRequest) -> schemas.WebhookTestResult:
        """Send a signed test event to a webhook, once. Needs recent authentication."""
        # `get_for_change` requires the recent authentication, although `@http` does not.
        with self.database.transaction() as session:
            webhook = use_cases.get_for_change(session, self.caller, name)
        permissions.check_not_suspended(webhook)
        try:
            return schemas.WebhookTestResult(status=self.deliverer.send_test(webhook), error=None)
        except SendFailed as error:
            return schemas.WebhookTestResult(status=error.status, error=str(error))

    def read_gauges(self) -> None:
        super().read_gauges()
        with self.database.read_only() as session:
            owners.SUSPENDED.set(owners.count_suspended(session))
        read_webhook_gauges(self.database, self.deliverer)

    def _get_own(self, session: Session, name: str) -> Webhook:
        permissions.check_may_watch(session, self.caller, name)
        webhook = session.get(Webhook, name)
        if webhook is None:
            raise NotFound("The connection has no webhook. Ask the party's chair to add one.")
        return webhook

    def _lock_for_replay(
        self, session: Session, name: str, request: schemas.ReplayRequest
    ) -> tuple[Webhook, list[FeedPosition]]:
        webhook = use_cases.get_for_change(session, self.caller, name)
        permissions.check_not_suspended(webhook)
        # Any chair may resume a webhook, but moving its position resends or skips events.
        if request.moves_webhook:
            permissions.check_may_follow(self.caller, webhook.events)
        return webhook, replays.choose_feeds(session, name, request)

    def _new_secret(self, name: str, request_id: UUID | None) -> str:
        material = secret_bytes(self.settings.secrets, self.caller, f"webhook {name}", request_id)
        return signing_secrets.format_secret(material)

    def _check_may_grant(self, request: schemas.WebhookChange) -> None:
        """Check the caller and the URL, and that this service's copy of the roles is current."""
        with self.database.read_only() as session:
            check_manager(session, self.caller)
        permissions.check_may_follow(self.caller, request.events)
        self.caller.require_recent_auth()
        try:
            resolve(parse(request.url, self.deliverer.allowed), self.deliverer.allowed)
        except HostNotFound:
            pass  # The DNS record may be added later, and deliveries are retried for days.
        except UrlRefused as error:
            raise invalid("url", f"The address is refused: {error}.") from error
        self.require_current_roles()

    def _read_feed_ends(self, events: list[str]) -> dict[str, FeedStart]:
        """Ask each service that publishes one of `events` where its feed now ends."""
        ends = {}
        for source in sorted(use_cases.sources_of(events)):
            try:
                page = self.deliverer.feed_of(source).read(END_OF_FEED, 1)
            except OSError:
                raise Unavailable(f"{source} does not answer. Try again in a moment.") from None
            ends[source] = FeedStart(page.epoch, position=page.head)
        return ends
