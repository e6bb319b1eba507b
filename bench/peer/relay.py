"""Publishes the FastAPI app's outbox to RabbitMQ, in batches and with publisher confirms."""

import asyncio
import os

import aio_pika
from sqlalchemy import delete, select
from sqlalchemy.ext.asyncio import AsyncEngine

from bench.peer.models import OutboxRow

BATCH_SIZE = 1000
PAUSE_SECONDS = 0.12
"""The longest pause that Samtal's relay makes to collect a batch."""

OLDEST = select(OutboxRow.id).order_by(OutboxRow.id).limit(BATCH_SIZE)
TAKE = (
    delete(OutboxRow)
    .where(OutboxRow.id.in_(OLDEST.with_for_update(skip_locked=True)))
    .returning(OutboxRow.id, OutboxRow.event_id, OutboxRow.name, OutboxRow.body)
)


async def relay(engine: AsyncEngine, has_events: asyncio.Event) -> None:
    """Publish the outbox whenever `has_events` is set, until the task is cancelled."""
    async with await aio_pika.connect_robust(os.environ["SAMTAL_AMQP_URI"]) as connection:
        channel = await connection.channel(on_return_raises=True)
        exchange = await channel.declare_exchange("peer", "topic", durable=True)
        # Samtal's events also go to one quorum queue, that of the stopped membership service.
        quorum = {"x-queue-type": "quorum"}
        queue = await channel.declare_queue("peer", durable=True, arguments=quorum)
        await queue.bind(exchange, "#")
        while True:
            has_events.clear()
            if await publish_batch(engine, exchange) < BATCH_SIZE:
                await asyncio.sleep(PAUSE_SECONDS)
                await has_events.wait()


async def publish_batch(engine: AsyncEngine, exchange: aio_pika.abc.AbstractExchange) -> int:
    """Publish the oldest events, and return how many. They are deleted only once confirmed."""
    async with engine.begin() as database, asyncio.TaskGroup() as confirms:
        rows = sorted(await database.execute(TAKE))
        for row in rows:
            message = aio_pika.Message(
                row.body.encode(),
                content_type="application/json",
                message_id=str(row.event_id),
                delivery_mode=aio_pika.DeliveryMode.PERSISTENT,
            )
            confirms.create_task(exchange.publish(message, row.name))
    return len(rows)
