"""A conventional FastAPI implementation of POST /conversations, for comparison.

It validates the same fields and tokens as the campaign service. It stores the conversation, its
topic counts and an outbox row in one transaction, and publishes the outbox in the background.
"""

import asyncio
import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import UTC, date, datetime
from typing import Annotated, Literal
from uuid import UUID, uuid4
from zoneinfo import ZoneInfo

import jwt
from fastapi import Depends, FastAPI, HTTPException, Request, Response
from fastapi.security import HTTPAuthorizationCredentials, HTTPBearer
from pydantic import BaseModel, ConfigDict, Field, field_validator
from sqlalchemy import select
from sqlalchemy.dialects.postgresql import insert
from sqlalchemy.ext.asyncio import AsyncSession, async_sessionmaker, create_async_engine

from bench.peer.models import Base, Conversation, OutboxRow, TopicCount, Unit
from bench.peer.relay import relay

Arena = Literal[
    "door", "workplace", "neighbourhood", "online", "member_activity", "own_network", "phone"
]
Short = Annotated[str, Field(min_length=1, max_length=64, pattern=r"^[^\x00]*$")]
Code = Annotated[str, Field(pattern=r"^[A-Za-z0-9]([A-Za-z0-9-]{0,62}[A-Za-z0-9])?$")]
Topic = Annotated[str, Field(min_length=1, max_length=50, pattern=r"^[^\x00]*$")]

TIME_ZONE = ZoneInfo("Europe/Stockholm")

url = os.environ["PEER_DATABASE_URL"].replace("://", "+asyncpg://")
engine = create_async_engine(url, pool_size=10, max_overflow=10)
sessions = async_sessionmaker(engine, expire_on_commit=False)
bearer = HTTPBearer()
has_events = asyncio.Event()

# The statements are built once, because building them takes longer than running them.
STORE_REPORT = insert(Conversation).on_conflict_do_nothing().returning(Conversation)
STORE_TOPICS = insert(TopicCount)


@asynccontextmanager
async def lifespan(app: FastAPI) -> AsyncIterator[None]:
    async with engine.begin() as connection:
        await connection.run_sync(Base.metadata.create_all)
    async with sessions() as session:
        units = (await session.scalars(select(Unit))).all()
    app.state.parents = {unit.code: unit.parent for unit in units}
    async with asyncio.TaskGroup() as tasks:
        publishing = tasks.create_task(relay(engine, has_events))
        yield
        publishing.cancel()
    await engine.dispose()


app = FastAPI(lifespan=lifespan)


class Report(BaseModel):
    model_config = ConfigDict(extra="forbid")

    id: UUID = Field(default_factory=uuid4)
    unit: Code
    arena: Arena
    held_on: date
    count: int = Field(1, ge=1, le=500, strict=True)
    campaign_id: UUID | None = None
    topics: list[Topic] = Field(default_factory=list, max_length=20)
    logged_by: Short | None = None
    workplace: Annotated[str, Field(min_length=1, max_length=200)] | None = None

    @field_validator("held_on")
    @classmethod
    def not_in_the_future(cls, value: date) -> date:
        if not date(2015, 1, 1) <= value <= datetime.now(TIME_ZONE).date():
            raise ValueError("must be a day from 2015 until today")
        return value


class Stored(BaseModel):
    model_config = ConfigDict(from_attributes=True)

    id: UUID
    unit: str
    arena: str
    held_on: date
    count: int
    campaign_id: UUID | None
    topics: list[str]
    logged_by: str | None
    workplace: str | None
    online: bool
    logged_at: datetime
    voided_at: datetime | None
    void_reason: str | None


class Caller(BaseModel):
    sub: str
    scope: str
    unit: str


async def get_session() -> AsyncIterator[AsyncSession]:
    async with sessions() as session:
        yield session


async def get_caller(
    credentials: Annotated[HTTPAuthorizationCredentials, Depends(bearer)],
) -> Caller:
    """Return the token's caller. Raises 401 for an invalid token, 403 for a missing scope."""
    try:
        claims = jwt.decode(
            credentials.credentials,
            os.environ["SAMTAL_TOKEN_KEY"],
            algorithms=["HS256"],
            audience="samtal",
            options={"require": ["aud", "exp", "sub", "scope", "unit"]},
        )
    except jwt.InvalidTokenError as error:
        raise HTTPException(401, "The token is not valid.") from error
    caller = Caller.model_validate(claims)
    if "campaign:write" not in caller.scope.split():
        raise HTTPException(403, "The token lacks the scope campaign:write.")
    return caller


@app.post("/conversations", status_code=201, response_model=Stored)
async def log_conversation(
    report: Report,
    request: Request,
    response: Response,
    session: Annotated[AsyncSession, Depends(get_session)],
    caller: Annotated[Caller, Depends(get_caller)],
) -> Conversation:
    check_unit(request.app.state.parents, report.unit, caller.unit)
    stored = {**report.model_dump(), "logged_at": datetime.now(UTC)}
    async with session.begin():
        conversation = await session.scalar(STORE_REPORT, stored)
        if conversation is None:
            response.status_code = 200
            return await session.get_one(Conversation, report.id)
        if report.topics:
            await session.execute(STORE_TOPICS, count_topics(conversation))
        session.add(OutboxRow.logged(conversation))
    has_events.set()
    return conversation


def count_topics(conversation: Conversation) -> list[dict[str, object]]:
    count = {
        "topic_group": conversation.id,
        "unit": conversation.unit,
        "month": conversation.held_on.replace(day=1),
        "logged_on": conversation.logged_at.astimezone(TIME_ZONE).date(),
        "conversations": conversation.count,
    }
    return [count | {"topic": topic} for topic in set(conversation.topics)]


def check_unit(parents: dict[str, str | None], unit: str, root: str) -> None:
    if unit not in parents:
        raise HTTPException(422, "There is no such unit.")
    ancestor: str | None = unit
    while ancestor is not None and ancestor != root:
        ancestor = parents.get(ancestor)
    if ancestor is None:
        raise HTTPException(403, "The unit is outside the token's part of the organisation.")
