"""Tests for the expiry of sign-in attempts and signed-in sessions."""

from collections.abc import Iterator
from datetime import date, timedelta
from pathlib import Path
from uuid import uuid4

import pytest
from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.clock import now, today
from infra.errors import Unauthorized
from infra.organisation.tree import Node, Tree
from services.access.links.models import Link
from services.access.party_accounts.identity_provider import SignInFailed
from services.access.party_accounts.models import SignIn
from services.access.party_accounts.schemas import PostRequest
from services.access.party_accounts.use_cases import begin_session, new_sign_in, store, use_state
from services.access.posts.models import Post
from services.access.sessions.models import DeviceSession
from services.access.sessions.use_cases import get_session
from tests.databases import new_database

TREE = Tree([Node("1280", "Malmö", "branch", None, None, True, date(1900, 1, 1))])


@pytest.fixture
def session(tmp_path: Path) -> Iterator[Session]:
    with new_database(f"sqlite:///{tmp_path}/access.db", "access").transaction() as session:
        yield session


def later(monkeypatch: pytest.MonkeyPatch, **time: int) -> None:
    instant = now() + timedelta(**time)
    monkeypatch.setattr(clock, "now", lambda: instant)


def test_sign_in_attempt_expires_after_ten_minutes(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    sign_in, secret = new_sign_in()
    state = sign_in.state
    store(session, sign_in)
    later(monkeypatch, minutes=11)
    with pytest.raises(SignInFailed, match="expired"):
        use_state(session, secret, state)
    store(session, new_sign_in()[0])
    assert session.scalar(select(func.count()).select_from(SignIn)) == 1


def test_signed_in_session_expires_after_twelve_hours(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    post = Post(assignment_id=uuid4(), member_id=uuid4(), unit="1280", role="welcome_officer")
    post.started_on, post.revision = today(), 0
    session.add(post)

    def begin() -> str:
        sign_in, secret = new_sign_in()
        sign_in.member_id = post.member_id
        store(session, sign_in)
        request = PostRequest(assignment_id=post.assignment_id, id=uuid4())
        return begin_session(session, TREE, secret, request)[2]

    cookies = [begin(), begin()]
    later(monkeypatch, hours=11, minutes=59)
    assert [get_session(session, cookie)[1].role for cookie in cookies] == ["welcome_officer"] * 2
    later(monkeypatch, hours=12)
    with pytest.raises(Unauthorized):
        get_session(session, cookies[0])
    begin()
    for model in (Link, DeviceSession):
        assert session.scalar(select(func.count()).select_from(model)) == 1
