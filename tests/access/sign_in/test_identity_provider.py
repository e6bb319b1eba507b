"""Tests for signing in with single sign-on through OpenID Connect."""

import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from uuid import uuid4

import jwt
import pytest
import requests
from joserfc.jwk import RSAKey
from werkzeug.wrappers import Response

from infra.localisation.clock import today
from infra.transport.api.admission import MAX_RUNNING
from tests.access.client import Device, ok
from tests.access.sign_in.provider import (
    MEMBER_CLAIM,
    SECRET,
    ProviderSystem,
    authorize,
    begin,
    come_back,
    open_roles,
    sign_in,
    system_with_provider,
)
from tests.support.process import eventually

pytestmark = pytest.mark.slow

METADATA = "/.well-known/openid-configuration"


@pytest.fixture(scope="module")
def shared_system(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ProviderSystem]:
    home = tmp_path_factory.mktemp("single-sign-on")
    with system_with_provider(home) as system:
        system.add_officer("anna", "1280", "welcome_officer")
        yield system


@pytest.fixture
def system(shared_system: ProviderSystem) -> ProviderSystem:
    shared_system.provider.reset()
    return shared_system


@pytest.fixture
def browser(system: ProviderSystem) -> Device:
    return Device(system)


def test_single_sign_on_opens_all_roles_of_its_member(
    system: ProviderSystem, browser: Device
) -> None:
    system.add_officer("bo", "1281", "welcome_officer", "programme_officer")
    assert sign_in(browser, "bo") == "/start#single_sign_on"
    session = browser.post("/access/me/token").json()
    claims = jwt.decode(session["token"], options={"verify_signature": False})
    assert claims["sub"] == system.members["bo"]
    assert claims["unit"] == "1281"
    assert {"membership:welcome", "campaign:write"} < set(claims["scope"].split())
    lasts = datetime.fromisoformat(session["ends_at"]) - datetime.now(UTC)
    assert timedelta(minutes=20) < lasts <= timedelta(minutes=30)


def test_officer_who_steps_down_keeps_only_own_pages(
    system: ProviderSystem, browser: Device
) -> None:
    system.add_officer("eva", "1283", "welcome_officer")
    sign_in(browser, "eva")
    path = f"/roles/{system.roles['eva', 'welcome_officer']}/end"
    assert system.call("POST", "membership", path, {"ended_on": str(today())}).ok
    eventually(lambda: open_roles(browser) == [], "the role ends")
    assert sign_in(Device(system), "eva") == "/start#single_sign_on"


def test_account_without_current_member_is_refused(system: ProviderSystem, browser: Device) -> None:
    system.provider.add("former", amr=["mfa"], **{MEMBER_CLAIM: str(uuid4())})
    system.provider.add("staff", amr=["mfa"], **{MEMBER_CLAIM: "4711"})
    for name in ("former", "staff", "guest"):
        assert sign_in(browser, name) == "/start#problem=no_member"
        assert open_roles(browser) is None


def test_account_follows_member_number_and_loses_session_with_it(tmp_path: Path) -> None:
    with system_with_provider(tmp_path, "member_number") as system:
        system.add_officer("bo", "1280", "chair")
        system.provider.add("numbered", amr=["mfa"], **{MEMBER_CLAIM: 4711})
        browser = Device(system)

        def set_number(number: str) -> None:
            url = f"{system.url('membership')}/members/{system.members['bo']}"
            token = system.token("membership:write membership:personal membership:appoint")
            headers = {"Authorization": f"Bearer {token}", "X-Purpose": "Correction"}
            ok(requests.patch(url, json={"member_number": number}, headers=headers, timeout=60))

        set_number("4711")
        assert sign_in(browser, "bo") == "/start#problem=no_member"
        assert sign_in(browser, "numbered") == "/start#single_sign_on"
        assert open_roles(browser) == [("chair", "1280")]

        set_number("4712")
        eventually(lambda: open_roles(browser) is None, "the session ends")
        assert sign_in(browser, "numbered") == "/start#problem=no_member"


def test_cancelled_sign_in_redirects_to_start_page(browser: Device) -> None:
    address = authorize(browser, begin(browser), "anna", action="deny")
    assert come_back(browser, address) == "/start#problem=cancelled"


def test_authorisation_code_works_only_in_original_browser(
    system: ProviderSystem, browser: Device
) -> None:
    address = authorize(browser, begin(browser), "anna")
    other = Device(system)
    # Guard against login CSRF: the other browser must not be signed in as anna.
    assert come_back(other, address) == "/start#problem=expired"
    begin(other)
    assert come_back(other, address) == "/start#problem=expired"
    assert come_back(browser, address.partition("&state=")[0]) == "/start#problem=expired"
    assert come_back(browser, address) == "/start#single_sign_on"
    assert come_back(browser, address) == "/start#problem=expired"


def test_unknown_authorisation_code_is_refused(browser: Device) -> None:
    address = authorize(browser, begin(browser), "anna")
    code = address.partition("code=")[2].partition("&")[0]
    assert come_back(browser, address.replace(code, "guessed")) == "/start#problem=refused"
    assert come_back(browser, address) == "/start#problem=expired"


@pytest.mark.parametrize(
    "claims",
    [
        {"iss": "https://other.example"},
        {"aud": "another-client"},
        {"aud": ["samtal", "another-client"], "azp": "another-client"},
        {"nonce": "of another sign-in"},
        {"nonce": None},
        {"exp": int(time.time()) - 3600},
        {"iat": int(time.time()) + 86400},  # Computed at collection, so it must outlast the run.
        {"sub": None},
        {"auth_time": int(time.time()) - 3600},
    ],
    ids=" ".join,
)
def test_id_token_with_invalid_claims_is_refused(
    system: ProviderSystem, browser: Device, claims: dict[str, Any]
) -> None:
    system.provider.claims = claims
    assert sign_in(browser, "anna") == "/start#problem=refused"
    assert open_roles(browser) is None


def test_single_sign_on_needs_a_second_factor(system: ProviderSystem, browser: Device) -> None:
    for methods in (["pwd"], None):
        system.provider.claims = {"amr": methods}
        assert sign_in(browser, "anna") == "/start#problem=second_factor"
    assert open_roles(browser) is None
    system.provider.claims = {"amr": None, "acr": "mfa"}
    assert sign_in(browser, "anna") == "/start#single_sign_on"


def test_sign_in_tolerates_small_clock_skew(system: ProviderSystem, browser: Device) -> None:
    for minutes in (-4, 4):
        now = int(time.time()) + minutes * 60
        system.provider.claims = {"iat": now, "exp": now + 60}
        assert sign_in(browser, "anna") == "/start#single_sign_on"


@pytest.mark.parametrize(
    "key",
    ["a key that everybody can choose, 32 bytes", RSAKey.generate_key(2048).as_pem(private=True)],
    ids=["secret", "rsa"],
)
def test_id_token_signed_with_wrong_key_is_refused(
    system: ProviderSystem, browser: Device, key: str | bytes
) -> None:
    system.provider.key = key
    assert sign_in(browser, "anna") == "/start#problem=refused"


@pytest.mark.parametrize(
    "answer",
    [
        Response("<html>Service unavailable</html>", content_type="text/html"),
        Response("<html>Error</html>", 500, content_type="text/html"),
        Response("[]", content_type="application/json"),
        Response("{}", content_type="application/json"),
        Response("{" + " " * 1_000_000 + "}", content_type="application/json"),
        Response("", 302, {"Location": "https://elsewhere.example"}),
    ],
    ids=["html", "error", "list", "empty", "large", "redirect"],
)
def test_broken_provider_is_reported_as_unavailable(
    system: ProviderSystem, browser: Device, answer: Response
) -> None:
    for path in (METADATA, "/oauth2/token", "/jwks"):
        system.provider.reset()
        address = authorize(browser, begin(browser), "anna")
        system.provider.answers[path] = lambda: answer
        assert come_back(browser, address) == "/start#problem=unavailable", path
    system.provider.answers[METADATA] = lambda: answer
    response = browser.post("/access/sign-in/begin")
    assert response.status_code == 503
    assert response.headers["Retry-After"] == "1"


def test_unresponsive_provider_does_not_block_other_requests(system: ProviderSystem) -> None:
    silence = threading.Event()
    asked = []

    def answer() -> Response:
        asked.append(1)
        silence.wait()
        return Response()

    system.provider.answers[METADATA] = answer
    with ThreadPoolExecutor(MAX_RUNNING) as pool:
        devices = [Device(system) for _ in range(MAX_RUNNING)]
        waiting = [pool.submit(device.post, "/access/sign-in/begin") for device in devices]
        eventually(lambda: len(asked) == MAX_RUNNING, "all places are taken")
        assert system.call("GET", "access", "/canvass-links").ok
        assert not all(future.done() for future in waiting)
        assert {future.result().status_code for future in waiting} == {503}
        silence.set()
    system.provider.reset()
    begin(Device(system))


def test_cross_site_sign_in_requests_are_refused(browser: Device) -> None:
    response = browser.post("/access/sign-in/begin", **{"Sec-Fetch-Site": "cross-site"})
    assert response.status_code == 403


def test_sign_in_does_not_log_secrets(system: ProviderSystem, browser: Device) -> None:
    address = authorize(browser, begin(browser), "anna")
    assert system.provider.asked["scope"] == "openid"
    assert system.provider.asked["prompt"] == "login"
    come_back(browser, address)
    cookie = browser.http.cookies["samtal_sign_in"]
    code = address.partition("code=")[2].partition("&")[0]
    other = Device(system)
    come_back(other, authorize(other, begin(other), "anna").replace("code=", "not_a_code="))
    log = system.process.log.read_text(encoding="utf-8")
    assert "sign_in_failed" in log
    for secret in (cookie, code, system.provider.asked["state"], "anna", SECRET):
        assert secret not in log


def test_merge_moves_officer_role_to_surviving_account(system: ProviderSystem) -> None:
    system.add_officer("kim", "1284", "welcome_officer")
    system.add_officer("kimmo", "1284", "study_organiser")
    path = f"/members/{system.members['kim']}/merge"
    assert system.call("POST", "membership", path, {"into": system.members["kimmo"]}).ok
    problem = "/start#problem=no_member"
    eventually(lambda: sign_in(Device(system), "kim") == problem, "the merged id opens nothing")
    other = Device(system)
    system.running["access"].wait_for_events("access")
    assert sign_in(other, "kimmo") == "/start#single_sign_on"
    assert sorted(open_roles(other)) == [("study_organiser", "1284"), ("welcome_officer", "1284")]
