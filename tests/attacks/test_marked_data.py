"""Checks that personal data appears only in responses to callers that state a purpose.

The test runs every flow that handles personal data or secrets, using unique marker values. It then
searches all output for the markers: responses, events, dead letters, metrics, logs, and the files
of the services, gateway, broker and databases. Only the local mailbox, which stands for the
recipients' own, may hold them.

The test also sends a harmless control marker, which the search must find in every location. This
proves that the search can read those locations. For example, if compression hid a leak, it would
hide the control marker too, and the test would fail.
"""

import json
import random
import re
from base64 import b64encode
from collections.abc import Callable, Iterator
from contextlib import closing
from datetime import timedelta
from email import message_from_bytes, policy
from pathlib import Path
from typing import Any
from urllib.parse import quote
from uuid import uuid4

import pytest

from infra.config import SERVICES
from infra.localisation import clock
from tests.attacks.flows import (
    WHY,
    ask_a_prospect,
    search_and_nominate,
    send_mail,
    sign_in,
    sign_petition,
    use_public_form,
    write_texts,
)
from tests.attacks.marks import Person, Search, word
from tests.attacks.sites import Site, embedded, real
from tests.support import fork_server, process
from tests.support.answer_links import consultation_link_token, panel_tokens
from tests.support.panel import GRADED
from tests.support.process import eventually
from tests.support.rpc import PlainCaller, payload
from tests.support.uploads import Uploader

LEAVING = {"left_on": "2024-09-01", "reason": "own_request"}
PANEL_ANSWER = {"participated": False, **dict.fromkeys(GRADED, 4)}
HEADERS = (
    "X-Request-Id",
    "traceparent",
    "tracestate",
    "baggage",
    "Idempotency-Key",
    "User-Agent",
    "Referer",
    "Origin",
    "Cookie",
    "Sec-Fetch-Site",
    "Accept",
    "Accept-Encoding",
    "Accept-Language",
    "Forwarded",
    "Via",
    "X-Forwarded-For",
    "X-Forwarded-Host",
    "X-Forwarded-Proto",
    "X-Real-IP",
)
"""The request headers that a service or the gateway reads, and some that clients commonly add."""
HEADERS_THAT_MAY_REFUSE = ("Host", "Content-Encoding", "If-Match", "If-None-Match")
"""These are sent one at a time, so that a request with all of HEADERS is carried out."""
CONTEXT_DATA = ("correlation_id", "traceparent", "tracestate", "caller", "user_id", "user_agent")
OUTSIDE_DATABASES = ("RabbitMQ", "RabbitMQ, stopped", "the logs", "the gateway", "the answers")
"""Locations where submitted free text must not appear.

Databases are exempt, because they store that text unencrypted.
"""


@pytest.fixture(
    params=[embedded, pytest.param(real, marks=pytest.mark.servers("nginx"))],
    ids=["embedded", "real"],
)
def site(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Site]:
    """An isolated Samtal in each mode, with a dedicated test unit."""
    with request.param(tmp_path) as found:
        found.system.settle()
        name = f"Kontroll {found.control}"
        body = {"code": found.unit, "name": name, "kind": "association", "parent": "1280"}
        assert found.tell("POST", "membership", "/units", body).status_code == 201
        found.system.settle()
        yield found


def join_in_every_way(site: Site, person: Person, other: Person) -> str:
    """Send valid, duplicate and invalid registrations, and return the new member's id."""
    body = person.joining(site.unit)
    statuses = [site.tell("POST", "membership", "/members", body).status_code for _ in "12"]
    assert statuses == [201, 200]
    conflict = site.tell("POST", "membership", "/members", {**body, "source": "union"})
    assert conflict.status_code == 409
    for wrong in wrong_bodies(site, person):
        assert site.tell("POST", "membership", "/members", wrong).status_code in (400, 409, 422)
    items = [other.joining(site.unit), {**body, "source": "union"}, *wrong_bodies(site, person)]
    batch = [item for item in items if not isinstance(item, bytes)]
    answer = site.tell("POST", "membership", "/members/batch", {"items": batch}).json()
    assert answer["created"] == 1
    assert answer["rejected"] == len(batch) - 1
    return str(body["id"])


def wrong_bodies(site: Site, person: Person) -> Iterator[Any]:
    """Yield registration bodies with one invalid field each, followed by malformed JSON."""
    good = person.joining(site.unit)
    for name in good:
        for value in (person.name, {person.name: person.email}, [person.number], 7):
            if name not in ("name", "id") or value != person.name:
                yield {**good, "id": str(uuid4()), name: value}
    # Do not use one-word markers as keys. They look like field names, so error messages repeat
    # them.
    for name in (person.name, person.email, person.number, person.number.replace("-", "")):
        yield {**good, "id": str(uuid4()), name: person.phone}
    yield {**good, "union": {"organisation": person.union}}
    whole = json.dumps(good, ensure_ascii=False).encode()
    yield from (whole[:-9], whole + whole, b"[" * 5000 + whole, whole[:40] + b"\xff" + whole[40:])
    yield json.dumps([person.name]).encode()


def send_what_is_no_request(site: Site, person: Person) -> None:
    """Send markers in paths, query strings, headers and unsupported content types."""
    whole = json.dumps(person.joining(site.unit)).encode()
    for kind in ("text/plain", f"application/{person.mailbox}"):
        answer = site.tell("POST", "membership", "/members", whole, Content_Type=kind)
        assert answer.status_code == 415
    for text in map(quote, (person.name, person.email, person.number, person.phone)):
        for path in (f"/members/{text}", f"/{text}", f"/units/{text}", f"/members/{text}/export"):
            assert site.tell("GET", "membership", path, **WHY).status_code == 404
        for query in (f"unit={text}", f"{text}=1", f"cursor={text}", f"status={text}"):
            assert site.tell("GET", "membership", f"/members?{query}", **WHY).status_code == 422
        assert site.tell("GET", "training", f"/obligations?unit={text}").status_code == 422
    site.tell("GET", "membership", "/members", Authorization=f"Bearer {person.email}")
    site.tell(person.mailbox.upper(), "membership", "/members")


def unmarked_joining(site: Site) -> dict[str, str]:
    """Return a registration of a new person whose details are not searched for."""
    person = {"id": str(uuid4()), "name": "Någon", "email": f"{uuid4().hex}@example.se"}
    return {**person, "unit": site.unit, "joined_on": "2024-05-06", "source": "digital"}


def send_marked_headers(site: Site, person: Person, purpose: str) -> None:
    """Send markers in every header, with requests that are logged and that publish events."""
    for text in (person.email, person.mailbox, person.number.replace("-", "")):
        headers = dict.fromkeys(HEADERS, text)
        body = unmarked_joining(site)
        assert site.tell("POST", "membership", "/members", body, **headers).status_code == 201
        path = f"/members/{body['id']}"
        renaming = {"name": "Någon Annan"}
        headers["Idempotency-Key"] = f"{text} again"
        assert site.ask("PATCH", "membership", path, renaming, X_Purpose=purpose, **headers).ok
        site.tell("POST", "access", "/sign-in/passkey/options", {}, **headers)
        site.tell("GET", "access", "/bli-medlem", **headers)
        for name in HEADERS_THAT_MAY_REFUSE:
            site.tell("POST", "membership", "/members", body, **{name: text})


def send_marked_context_data(site: Site, person: Person) -> None:
    """Join over RPC, with markers in the context data and in the message's properties."""
    with closing(PlainCaller(site.env["SAMTAL_AMQP_URI"])) as caller:
        for text in (person.email, person.mailbox):
            headers: dict[str, object] = {f"nameko.{name}": text for name in CONTEXT_DATA}
            headers["nameko.call_id_stack"] = [text]
            headers["nameko.idempotency_key"] = f"{text} over RPC"
            headers["nameko.auth_token"] = site.system.token()
            body = unmarked_joining(site)
            properties = dict.fromkeys(("correlation_id", "message_id", "app_id", "type"), text)
            caller.send("membership.join", payload(**body), headers=headers, **properties)
            assert caller.reply()["error"] is None


def call_over_rpc(site: Site, person: Person) -> None:
    """Join over RPC, and send markers as arguments, tokens and method names."""
    with closing(PlainCaller(site.env["SAMTAL_AMQP_URI"])) as caller:
        token = site.system.token()
        texts = (person.name, person.email, person.number)
        joined = caller.call("membership.join", token, person.joining(site.unit))
        site.said.append(str(joined["result"]["id"]))
        bodies = [body for body in wrong_bodies(site, person) if type(body) is not bytes]
        calls = [body if isinstance(body, dict) else {"name": body} for body in bodies]
        for arguments in (*calls, *({text: text} for text in texts)):
            site.said.append(str(caller.call("membership.join", token, arguments)))
        for text in texts:
            for address, sent, arguments in (
                ("membership.get_member", text, {}),
                ("membership.get_member", token, {"member_id": text}),
                ("membership.get_unit", token, {"code": text}),
                ("membership.list_members", token, {"status": [text]}),
                ("membership.list_members", token, {"headers": {text: [text]}}),
                (f"membership.{person.mailbox}", token, {}),
            ):
                site.said.append(str(caller.call(address, sent, arguments)))


def look_and_go(site: Site, person: Person, member_id: str) -> None:
    """Read and update a member, then end the membership and erase the member."""
    path = f"/members/{member_id}"
    for purpose in (person.email, person.phone, person.number, person.name * 20):
        headers = {"X-Purpose": purpose.encode().decode("latin-1")}
        assert site.tell("GET", "membership", path, **headers).status_code == 422
    for shown in (path, f"/members?unit={site.unit}", f"{path}/export"):
        assert person.name in site.ask("GET", "membership", shown, **WHY).text
    for correction in (person.personal(), {"name": {person.name: 1}}, {person.email: 1}):
        site.tell("PATCH", "membership", path, correction, **WHY)
    for leaving in ({**LEAVING, "reason": person.name}, LEAVING, {**LEAVING, "reason": "unpaid"}):
        site.tell("POST", "membership", f"{path}/leave", leaving)
    site.tell("POST", "membership", f"{path}/erase", {"name": person.name})
    erased = [site.tell("POST", "membership", f"{path}/erase").json() for _ in "12"]
    assert [found["status"] for found in erased] == ["erased", "erased"]
    again = site.tell("POST", "membership", "/members", person.joining(site.unit, id=member_id))
    assert again.status_code == 409


def open_links(site: Site, member_id: str) -> list[str]:
    """Open a volunteer link and a consultation link.

    Returns three secrets: the volunteer link's token, the session cookie and the consultation
    link's token.
    """
    until = clock.rfc3339(clock.now() + timedelta(days=1))
    link = {"unit": site.unit, "until": until}
    token = site.ask("POST", "access", "/canvass-links", link).json()["token"]
    opened = site.ask("POST", "access", "/sessions", {"token": token, "id": str(uuid4())})
    cookie = opened.headers["Set-Cookie"].partition(";")[0]
    assert site.tell("POST", "access", "/token", {}, Cookie=cookie).ok
    answer_link_token = consultation_link_token(
        site.system.running["access"], str(uuid4()), member_id
    )
    assert site.tell("POST", "access", "/consultation-links/token", {"token": answer_link_token}).ok
    return [token, cookie.partition("=")[2], answer_link_token]


def open_mail(site: Site, person: Person) -> list[str]:
    """Wait for the four messages of `send_mail`, use their links, and return the tokens."""

    def all_tokens() -> list[tuple[str, str]]:
        files = (site.home / "mailbox" / "new").glob("*")
        messages = [message_from_bytes(file.read_bytes(), policy=policy.default) for file in files]
        theirs = [
            message.get_body(("plain",)) for message in messages if message["To"] == person.email
        ]
        texts = " ".join(body.get_content() for body in theirs if body)
        links = re.findall(r"#([kpr])=([\w-]{20,})", texts)
        return links if len(links) == 6 else []

    tokens = eventually(all_tokens, "four unsubscribe links and two answer links have come")
    latest = dict(tokens)
    assert site.tell("POST", "access", "/consultation-links/token", {"token": latest["r"]}).ok
    answer = {"token": latest["p"], **PANEL_ANSWER}
    assert site.tell("POST", "membership", "/panel/answers", answer).ok
    # The redirect repeats the token, and leads to a page of access.
    site.ask("GET", "mail", f"/unsubscribe?token={latest['k']}")
    assert site.tell("POST", "mail", f"/unsubscribe?token={latest['k']}").ok
    assert site.tell("POST", "mail", f"/unsubscribe?token={latest['k']}x").status_code == 404
    assert site.tell("PATCH", "mail", "/preferences", {"token": latest["k"], "calls": False}).ok
    assert site.tell("GET", "mail", "/mailbox").status_code == 404
    return [token for _, token in tokens]


def use_secrets(site: Site) -> list[str]:
    """Use every feature that involves a key or token, and return those secrets."""
    token = site.system.token()
    site.tell("GET", "membership", "/members", Authorization=f"Bearer {token}")
    site.tell("GET", "membership", "/members", Authorization=f"Bearer {token}x")

    calendar = site.ask("POST", "campaign", f"/units/{site.unit}/calendar", {}).json()
    calendar_token = calendar["address"].partition("token=")[2]
    path = f"/units/{site.unit}/calendar.ics?token={calendar_token}"
    assert site.tell("GET", "campaign", path, Authorization="").status_code == 200

    today = str(clock.today())
    wave = {"name": "Våren", "opens_on": today, "closes_on": today}
    wave_id = site.ask("POST", "membership", "/panel/waves", wave).json()["id"]
    path = f"/panel/waves/{wave_id}"
    site.ask("POST", "membership", f"{path}/invitations", {"seed": 1, "size": 1})
    (invitation,) = panel_tokens(site.system.running["membership"], wave_id).values()
    answer = {"token": invitation, **PANEL_ANSWER}
    for body, status in ((answer | {"voice_matters": 9}, 422), (answer, 201), (answer, 409)):
        assert site.tell("POST", "membership", "/panel/answers", body).status_code == status
    site.tell("POST", "membership", f"{path}/close", {})

    fork_server.samtal(("connection", "add", "atlas"), site.home, site.env)
    webhook = ("webhook", "add", "atlas", "https://atlas.example/", "--events", "campaign")
    webhook_secret = (
        fork_server.samtal(webhook, site.home, site.env).stdout.strip().partition("_")[2]
    )
    keys = [process.TOKEN_KEY, process.DATA_KEY, token.rpartition(".")[2]]
    return [*keys, calendar_token, invitation, webhook_secret]


def import_and_rotate(site: Site, person: Person, folder: Path) -> None:
    """Import a CSV file with personal data on the command line, upload it, then rotate keys."""
    columns = ("unit", "joined_on", "source", "name", "email", "phone", "personal_number")
    body = person.joining(site.unit)
    rows = [";".join(columns), ";".join(body[name] for name in columns)]
    rows += [rows[1].replace("2024-05-06", person.number), f"{rows[1]};{person.name}", person.name]
    file = folder / "members.csv"
    file.write_text("\n".join(rows), encoding="utf-8")
    site.run("import", "members", str(file), ok=False)
    uploader = Uploader(site.system.running["membership"])
    import_id = uploader.upload(file.read_bytes(), site.unit, name=f"{person.name}.csv")
    assert uploader.preview(import_id)["counts"]["rejected"] == 3
    site.run("rotate-keys")


def fail_in_every_way(site: Site, person: Person) -> None:
    """Register members during a subscriber failure and during a database outage."""
    with site.closed_table(site.unit):
        joining = person.joining(site.unit)
        assert site.tell("POST", "membership", "/members", joining).status_code == 201
        eventually(lambda: dead_letters(site, "metrics"), "metrics keeps the event")
        for dead_letter in dead_letters(site, "metrics"):
            site.tell("GET", "metrics", f"/dead-letters/{dead_letter['id']}")
        site.run("dead-letters", "list")
    site.tell("POST", "metrics", "/dead-letters/retry", {"all": True})
    with site.without_database():
        site.tell("POST", "membership", "/members", person.joining(site.unit, name="Någon"))


def dead_letters(site: Site, service: str) -> list[dict[str, Any]]:
    """Return a service's dead letters."""
    items: list[dict[str, Any]] = site.tell("GET", service, "/dead-letters").json()["items"]
    return items


def record_impersonal_routes(site: Site) -> None:
    """Record the responses of the routes that must not expose personal data."""
    for service in SERVICES:
        for path in ("/prometheus", "/openapi.json", "/freshness", "/health/ready"):
            site.tell("GET", service, path)
        after = 0
        while (page := site.tell("GET", service, f"/events?after={after}").json())["items"]:
            after = page["next"]
    site.tell("GET", "membership", f"/members?unit={site.unit}")
    site.tell("GET", "training", f"/obligations?unit={site.unit}")


@pytest.mark.slow
def test_personal_data_does_not_leak_into_any_output(site: Site, tmp_path: Path) -> None:
    chance = random.Random(2)
    people = [Person(chance) for _ in range(13)]
    text = word(chance)
    member_id = join_in_every_way(site, people[0], people[1])
    send_what_is_no_request(site, people[2])
    send_marked_headers(site, people[2], purpose=text)
    if site.system.mode == "real":
        call_over_rpc(site, people[8])
        send_marked_context_data(site, people[2])
    ask_a_prospect(site, people[5])
    write_texts(site, people[6], text)
    search_and_nominate(site, people[0], member_id)
    keys = [*use_secrets(site), use_public_form(site, people[7]), *open_links(site, member_id)]
    send_mail(site, people[9], text)
    keys += open_mail(site, people[9])
    keys += sign_petition(site, people[-1])
    assert all(len(key) > 20 for key in keys)
    keys += sign_in(site, people[10], people[11])
    look_and_go(site, people[0], member_id)
    import_and_rotate(site, people[3], tmp_path)
    fail_in_every_way(site, people[4])
    site.system.settle()
    record_impersonal_routes(site)

    marks = [text, *keys, *(mark for person in people for mark in person.marks())]
    search = Search([site.control, *marks])
    found = {name: search.in_files(*place) for name, place in site.running.items()}
    site.said += site.deliveries()
    site.stop()
    found |= {name: search.in_files(*place) for name, place in site.stopped.items()}
    found["the answers"] = {"": search("\n".join(site.said))}
    in_home = search.in_files(site.home)
    mailbox = [in_home.pop(file) for file in [*in_home] if file.startswith("mailbox/")]
    assert {people[9].mailbox, text} <= set().union(*mailbox)
    found["all of the home"] = in_home

    for name, by_file in found.items():
        assert site.control in set().union(*by_file.values()), f"{name}: not really searched"
    leaks = {
        (name, file): leaked
        for name, by_file in found.items()
        for file, marks in by_file.items()
        if (leaked := marks - {site.control, "" if name in OUTSIDE_DATABASES else text})
    }
    assert leaks == {}


def as_it_is(mark: str) -> bytes:
    return mark.encode()


def in_capitals(mark: str) -> bytes:
    return mark.upper().encode()


def in_base64(mark: str) -> bytes:
    return b64encode(b"x" + mark.title().encode() + b"y")


def in_utf_16(mark: str) -> bytes:
    return mark.encode("utf-16-le")


def in_hexadecimal(mark: str) -> bytes:
    return mark.encode().hex().encode()


@pytest.mark.parametrize("form", [as_it_is, in_capitals, in_utf_16, in_hexadecimal, in_base64])
def test_leak_search_detects_personal_data_in_every_encoding(
    form: Callable[[str], bytes], tmp_path: Path
) -> None:
    person = Person(random.Random(1))
    for mark in person.marks():
        (tmp_path / "file").write_bytes(b"before\0" + form(mark) + b"\0after")
        assert mark in Search(person.marks()).in_files(tmp_path)["file"]
