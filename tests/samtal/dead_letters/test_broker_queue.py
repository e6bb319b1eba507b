"""Tests `samtal dead-letters broker`, which manages RabbitMQ's dead-letter queues."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import orjson
import pika
import pytest
from pika.adapters.blocking_connection import BlockingChannel

from infra.transport.rabbitmq.consumer_connection import ConsumerConnection
from infra.transport.rabbitmq.declarations import declare_subscription
from tests.samtal import in_process
from tests.samtal.broker_admin import virtual_host
from tests.servers import RabbitServer, free_ports
from tests.support import poison
from tests.support.process import eventually

pytestmark = [pytest.mark.slow, pytest.mark.extended]
VHOST = "dead_lettered"
QUEUE = "training.subscription"
DEAD = f"{QUEUE}.dead"
POISON = b'{"note": "\x1b[2J took hold"}'


class Site:
    """A virtual host with one subscription queue and no running service."""

    def __init__(self, home: Path, env: dict[str, str], channel: BlockingChannel) -> None:
        self.home = home
        self.env = env
        self.channel = channel

    def dead(self, *arguments: str, ok: bool = True) -> str:
        result = in_process.samtal(["dead-letters", *arguments], self.home, self.env, ok=ok)
        return result.stdout if ok else result.stderr

    def waiting(self, queue: str) -> int:
        return int(self.channel.queue_declare(queue, passive=True).method.message_count)

    def dead_letter(self, *bodies: bytes) -> None:
        """Publish and reject the messages, so that RabbitMQ dead-letters them."""
        before = self.waiting(DEAD)
        for body in bodies:
            properties = pika.BasicProperties(message_id="m1", headers={"kept": 1})
            self.channel.basic_publish("", QUEUE, body, properties)
            eventually(self._reject, "it is there")
        eventually(lambda: self.waiting(DEAD) == before + len(bodies), "dead-lettered")

    def _reject(self) -> bool:
        method, _, _ = self.channel.basic_get(QUEUE)
        if method is None:
            return False
        self.channel.basic_reject(method.delivery_tag, requeue=False)
        return True


@pytest.fixture
def site(broker: RabbitServer, tmp_path: Path) -> Iterator[Site]:
    with virtual_host(broker, VHOST) as uri:
        with closing(ConsumerConnection(uri)) as declaring:
            declaring.open_channel()
            declare_subscription(declaring, "training")
        connection = pika.BlockingConnection(pika.URLParameters(uri))
        env = {"SAMTAL_AMQP_URI": uri, "SAMTAL_DATABASE_URL": "postgresql://nowhere/{service}"}
        yield Site(tmp_path, env, connection.channel())
        connection.close()


def test_show_command_does_not_remove_messages_from_queue(site: Site) -> None:
    assert "training.subscription.dead is empty" in site.dead("broker", "show", "training")
    site.dead_letter(POISON, b"second")
    for _ in range(2):
        shown = site.dead("broker", "show", "training")
        assert "m1" in shown
        assert "rejected" in shown
        assert r"\x1b[2J took hold" in shown
        assert shown.index("took hold") < shown.index("second")
        eventually(lambda: site.waiting(DEAD) == 2, "they are back")
    oldest = site.dead("broker", "show", "training", "--limit", "1")
    assert "second" not in oldest
    assert "These are the oldest 1 of 2." in oldest


def test_retried_message_is_requeued_unchanged(site: Site) -> None:
    site.dead_letter(POISON, b"second")
    assert f"2 messages moved back to {QUEUE}" in site.dead("broker", "retry", "training")
    assert site.waiting(DEAD) == 0
    assert site.waiting(QUEUE) == 2
    _, properties, body = site.channel.basic_get(QUEUE, auto_ack=True)
    assert body == POISON
    assert properties.message_id == "m1"
    assert properties.delivery_mode == 2
    assert properties.headers["kept"] == 1
    assert "x-death" not in properties.headers
    assert "0 messages moved back" in site.dead("broker", "retry", "training")


def test_retry_keeps_message_if_target_queue_is_missing(site: Site) -> None:
    site.dead_letter(POISON)
    site.channel.queue_delete(QUEUE)
    assert "does not accept the message" in site.dead("broker", "retry", "training", ok=False)
    eventually(lambda: site.waiting(DEAD) == 1, "it is back")


def test_discard_deletes_message(site: Site) -> None:
    site.dead_letter(POISON)
    assert "add --yes" in site.dead("broker", "discard", "training", ok=False)
    assert "1 message discarded" in site.dead("broker", "discard", "training", "--yes")
    assert site.waiting(DEAD) == 0
    assert site.waiting(QUEUE) == 0


def test_discard_keeps_erasures_and_reaches_what_is_behind_them(site: Site) -> None:
    erasure = {"source": "/membership", "type": "membership.member_erased.v1"}
    body = orjson.dumps(poison.event() | erasure | {"position": 1, "epoch": "a"})
    for message_body in [*[body] * 101, POISON]:
        site.channel.basic_publish("", DEAD, message_body)
    eventually(lambda: site.waiting(DEAD) == 102, "they are there")
    refusal = site.dead("broker", "discard", "training", "--yes", ok=False)
    assert "samtal dead-letters broker retry training" in refusal
    assert "101 messages" in refusal
    eventually(lambda: site.waiting(DEAD) == 101, "only the erasures are back")


def test_list_command_includes_number_of_dead_letters_in_broker(site: Site) -> None:
    site.dead_letter(POISON)
    env = site.env | {"SAMTAL_TRAINING_ADDRESS": f"127.0.0.1:{free_ports(1)[0]}"}
    result = in_process.samtal(
        ["dead-letters", "list", "--subscription", "training"], site.home, env, ok=False
    )
    assert (
        "training: RabbitMQ dead-lettered 1. Show them with: samtal dead-letters" in result.stdout
    )
