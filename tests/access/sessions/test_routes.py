"""A person's tokens and sessions."""

import jwt

from tests.access.client import Device, ok, signed_in
from tests.conftest import System


def test_token_has_the_roles_of_one_unit(embedded: System) -> None:
    member = signed_in(embedded, "registrar", "skane")
    member.appoint("union_leader", "1280")
    for wanted, unit, has_register in (
        (None, "skane", True),
        ("1280", "1280", False),
        ("1281", "skane", True),
        ("0180", "skane", True),
    ):
        token = member.issued_session(wanted)["token"]
        claims = jwt.decode(token, options={"verify_signature": False})
        assert claims["unit"] == unit
        assert ("membership:write" in claims["scope"]) == has_register
        assert claims["exp"] - claims["iat"] <= 45


def test_only_user_activity_extends_idle_timeout(embedded: System) -> None:
    chair = signed_in(embedded)
    ok(chair.use_passkey(is_own_device=False))
    first, second, third = (
        ok(chair.post("/access/me/token", {"is_active": is_active}))["ends_at"]
        for is_active in (False, False, True)
    )
    assert first == second < third


def test_person_sees_and_ends_only_own_sessions(embedded: System, device: Device) -> None:
    chair = signed_in(embedded)
    other = signed_in(embedded)
    options = ok(device.post("/access/sign-in/passkey/options"))["options"]
    body = {"credential": chair.authenticator.get(options)}
    ok(device.post("/access/sign-in/passkey", body, **{"User-Agent": "Android Firefox/140"}))
    phone, current = ok(chair.call("GET", "access", "/me/sessions"))["items"]
    assert phone["device"] == "Firefox, Android"
    assert current["is_current"] is True
    path = f"/me/sessions/{phone['id']}"
    assert [caller.call("DELETE", "access", path).status_code for caller in (other, chair)] == [
        404,
        200,
    ]
    assert device.post("/access/me/token").status_code == 401


def test_copied_cookie_is_refused_after_sign_out(embedded: System, device: Device) -> None:
    chair = signed_in(embedded)
    device.http.cookies.update(chair.http.cookies)
    assert device.post("/access/me/token", **{"Sec-Fetch-Site": "same-site"}).status_code == 403
    assert device.post("/access/me/token").ok
    ok(chair.post("/access/sign-out"))
    assert device.post("/access/me/token").status_code == 401
