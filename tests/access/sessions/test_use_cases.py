"""How long a session lasts."""

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from uuid import uuid4

import pytest
from sqlalchemy import update
from sqlalchemy.orm import Session

from infra import config
from infra.core.errors import Unauthorized
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from services.access.sessions.browsers import BrowserHeaders
from services.access.sessions.use_cases import Proof, find_session, open_session

PASSKEY = Proof(uuid4(), "passkey", "SE")
Travel = Callable[..., None]


@pytest.fixture
def settings(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> config.Config:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path / "home"))
    return config.load()


@pytest.fixture
def sign_in(session: Session, settings: config.Config) -> Callable[[Proof], Callable[[], bool]]:
    """Open a session. The function that this returns uses it, and tells whether that worked."""

    def begin(proof: Proof) -> Callable[[], bool]:
        header = open_session(session, settings, BrowserHeaders(), proof)
        headers = BrowserHeaders(cookie=header["Set-Cookie"].partition(";")[0])

        def use() -> bool:
            try:
                find_session(session, settings, headers).use(clock.now())
            except Unauthorized:
                return False
            return True

        return use

    return begin


SignIn = Callable[[Proof], Callable[[], bool]]


def test_shared_device_is_signed_out_after_idle_half_hour(sign_in: SignIn, travel: Travel) -> None:
    shared = sign_in(PASSKEY)
    own = sign_in(replace(PASSKEY, is_own_device=True))
    travel(minutes=30)
    assert shared() is False
    assert own() is True


def test_active_session_with_role_ends_after_twelve_hours(sign_in: SignIn, travel: Travel) -> None:
    use = sign_in(PASSKEY)
    uses = []
    for _ in range(25):
        travel(minutes=29)
        uses.append(use())
    assert uses == [True] * 24 + [False]


def test_session_by_code_lasts_ninety_days(sign_in: SignIn, travel: Travel) -> None:
    use = sign_in(Proof(uuid4(), "code"))
    travel(days=89)
    assert use()
    travel(days=1)
    assert not use()


def test_restored_session_is_refused(session: Session, sign_in: SignIn, travel: Travel) -> None:
    before = sign_in(PASSKEY)
    session.execute(update(FeedHead).values(restored_at=clock.now()))
    travel(seconds=1)
    assert before() is False
    assert sign_in(PASSKEY)() is True


def test_demo_session_is_refused_outside_the_demo(sign_in: SignIn) -> None:
    assert not sign_in(replace(PASSKEY, method="demo"))()


def test_cookie_is_bound_to_the_host_with_tls(session: Session, settings: config.Config) -> None:
    with_tls = replace(settings, public_base_url="https://samtal.example")
    cookie = open_session(session, with_tls, BrowserHeaders(), PASSKEY)["Set-Cookie"]
    assert cookie.startswith("__Host-")
    assert {"Secure", "HttpOnly", "Path=/", "SameSite=Strict"} < set(cookie.split("; "))


def test_session_opened_under_a_wrong_clock_ends_when_that_is_put_right(
    sign_in: SignIn, travel: Travel
) -> None:
    travel(days=1000)
    use = sign_in(PASSKEY)
    assert use() is True
    travel(days=-1000)
    assert use() is False
