"""Writes the parts of the demo's past that no API accepts, directly into the databases."""

from datetime import timedelta
from secrets import token_bytes
from uuid import UUID, uuid4

from sqlalchemy import select, update

from infra.config import Config
from infra.localisation import clock
from infra.programme.tree import ROOT
from samtal.client import Client
from samtal.demo.filler import wait_for_events
from samtal.installation.migrate import open_database
from services.access.sign_in.passkeys import Passkey
from services.campaign.conversations.models import Conversation, TopicCount


def backdate_topics(settings: Config) -> None:
    """Date the topics of earlier days' conversations as logged yesterday, so that they show."""
    today = clock.today()
    groups = select(Conversation.topic_group).where(Conversation.held_on < today)
    statement = (
        update(TopicCount)
        .where(TopicCount.logged_on == today, TopicCount.topic_group.in_(groups))
        .values(logged_on=today - timedelta(days=1))
    )
    with open_database(settings, "campaign") as database, database.transaction() as session:
        session.execute(statement)


def add_passkeys(client: Client) -> None:
    """Give a passkey to each officer who was appointed too long ago to get an invitation.

    The passkeys have no key, so nobody can sign in with them.
    """
    wait_for_events(client, "access")
    holders = client.pages("access", "/holders", unit=ROOT)
    uninvited = {
        (UUID(holder["member_id"]), holder["unit"])
        for holder in holders
        if holder["state"] == "uninvited"
    }
    now = clock.now()
    with open_database(client.settings, "access") as database, database.transaction() as session:
        session.add_all(
            Passkey(
                id=uuid4(),
                member_id=member_id,
                reach=unit,
                credential_id=token_bytes(32),
                public_key=b"",
                sign_count=0,
                created_at=now,
                used_at=now,
            )
            for member_id, unit in uninvited
        )
