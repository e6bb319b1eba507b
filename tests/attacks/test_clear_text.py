"""Only the reviewed request fields are stored in clear text.

The fields come from the request schemas, so a new one is covered at once. Each gets a marker of
its own, in a request that is otherwise valid. The test then reads the service's database, with and
without the data key. It passes a field in one of four cases:

- The marker is stored encrypted.
- The marker is in clear text, and `docs/unencrypted-text.md` lists the field.
- The field refuses the marker: its pattern forbids it, or the same request passes without it.
- The marker is not stored, and `NOT_STORED` says why.

`tests/membership/importing/test_clear_text.py` does the same for the columns of an imported file.
"""

import random
import re
from base64 import b64encode
from collections import defaultdict
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path

import pytest

from infra.config import SERVICES
from infra.config.secrets import derive_webhook_keys
from infra.security.encryption import Cipher
from tests.attacks.marks import Person, Search
from tests.attacks.text_fields import TextField, text_fields
from tests.conftest import System
from tests.contract.api import Api, Operation
from tests.contract.client import Answer
from tests.contract.seeded_data import SeededData, samples_of
from tests.contract.seeded_data.values import Body
from tests.support import fork_server, process, table_uploads
from tests.support.clear_text import PAGE, Fate, fate_in, reviewed_fields

UNKNOWN_TOPIC = "a topic that is not on the party's list is dropped"
NOT_STORED = {
    "*/search *": "it only selects records",
    "/campaign/areas/take-back assignees": "it only selects records",
    "/campaign/phones/clear-up* phones.subject": "it only selects records",
    "/campaign/areas* *earlier_entrances.label": "it is only compared",
    "/campaign/campaigns earlier.*": "it is only compared",
    "/campaign/me/leader-offer earlier_topics": "it is only compared",
    "/membership/* earlier_interests": "it is only compared",
    "/membership/me earlier_competences": "it is only compared",
    "/metrics/targets goals.earlier.*": "it is only compared",
    "/access/connections/webhook earlier.*": "it is only compared",
    "/membership/members/call-notes* removed_interests": "it only selects what to remove",
    "/campaign/uploads/table *": "it only says how to read the file",
    "/campaign/uploads/* key": "only the uploader keeps it",
    "/campaign/conversations/void logged_by": "it only selects records",
    "/access/me/token unit": "it only selects a role",
    "/mail/*/preview *": "the text is only rendered",
    "/mail/mailings/test *": "the message is only sent",
    "/membership/* *token": "only a hash is stored or looked up",
    "/membership/interest replaces": "it is a token, whose hash is looked up",
    "/access/connections secret": "only a hash is stored",
    "/access/sign-in/code email": "only a hash is stored",
    "/membership/* proof": "it is only checked",
    "/membership/* via": "only the id of the personal link's owner is stored",
    "/campaign/*conversations* *topics": UNKNOWN_TOPIC,
    "/campaign/phone-reports items.topics": UNKNOWN_TOPIC,
}
"""The fields that accept a marker without storing it, each with the reason."""

ONLY_COMPARED = ("revision", "into_revision", "digest")
"""Optional fields that must equal a stored value, so the example is valid only without them."""

MARKER_LETTERS = 10
"""Short enough for a postal code."""
MARKER_DIGITS = 9
"""The end of a telephone or personal number, which stays when a prefix is added."""

KEYS = [process.DATA_KEY, *derive_webhook_keys([process.DATA_KEY]), table_uploads.KEY]
decrypt = cache(Cipher(KEYS).decrypt)


class Unproven(Exception):
    """A request failed for another reason than its marker, so it shows nothing about the field."""


@dataclass
class Request:
    """A valid request. It can be sent again until it has been accepted."""

    seeded: SeededData
    op: Operation
    path: dict[str, str]
    body: Body

    def send(self, body: Body) -> Answer:
        return self.seeded.api.send(self.op, self.path, body, self.seeded.query(self.op))


@pytest.fixture(scope="module")
def home(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("clear_text")


@pytest.fixture(scope="module")
def seeded(home: Path) -> Iterator[SeededData]:
    """An installation of its own, because the markers replace the party's settings."""
    with closing(fork_server.start(SERVICES, home, process.SHARED)) as running:
        system = System(dict.fromkeys(SERVICES, running), "embedded")
        with closing(Api(system)) as api:
            yield SeededData(api)


def marked_texts(field: TextField, valid: object = "") -> dict[str, str]:
    """Map each marked text that the field's schema allows to the marker to search for."""
    person = Person(random.Random(f"{field.op} {field.name}"))
    marker = person.given[:MARKER_LETTERS]
    words = [
        marker,
        f"{marker} {valid}",
        f"{marker}@example.org",
        f"https://example.org/{marker}",
        f"{marker}.txt",
        marker * 5,
        b64encode(marker.encode()).decode(),
    ]
    texts = dict.fromkeys(words, marker)
    for number in (person.phone, person.number):
        texts[number] = re.sub(r"\D", "", number)[-MARKER_DIGITS:]
    return {text: sought for text, sought in texts.items() if field.allows(text)}


def is_accepted(answer: Answer) -> bool:
    """Return whether the request succeeded, and for a batch, whether every item did."""
    assert answer.status_code < 500, answer.text
    return answer.ok and not answer.json().get("rejected")


def new_request(seeded: SeededData, field: TextField) -> Request:
    """Return the route's example, changed if the example itself does not permit the field."""
    body = seeded.body(field.op)
    path = seeded.path_values(field.op)
    match field.route, field.name:
        case _, "closed_reason":
            body["open"] = False
        case (
            "/membership/members" | "/membership/members/batch",
            "personal_number" | "items.personal_number",
        ):
            body.get("items", [body])[0]["birth_date"] = None
        case "/campaign/activities/restore", "link":
            cancel = f"/activities/{path['activity_id']}/cancel"
            seeded.campaign.write("POST", cancel, {"reason": "weather"})
        case "/campaign/consultations", "statements":
            del body["options"]
        case "/campaign/consultations/open", "units":
            body["units"] = [seeded.home]
        case "/campaign/me/host-offers", "link":
            del body["place"]
        case "/campaign/me/leader-offer", "topics":
            body["is_offered"] = True
            seeded.api.stand_ins[str(field.op)] = seeded.campaign.leader_offer()
        case "/mail/invitations", "competence":
            del body["member_ids"]
    return Request(seeded, field.op, path, body)


def try_field(seeded: SeededData, home: Path, field: TextField) -> Fate:
    """Send the field's marker, and return what became of it. Raises Unproven."""
    if not marked_texts(field):
        return try_forbidden_marker(seeded, field)
    request = new_request(seeded, field)
    if "earlier" in field.name:
        # Once the example's own values are stored, no earlier value makes it stale.
        assert is_accepted(request.send(request.body)), str(field)
    valid = field.read(request.body)
    refusals = []
    for text, marker in marked_texts(field, valid).items():
        answer = request.send(field.write(request.body, text))
        if is_accepted(answer):
            # Look at once, because a later request may overwrite the value.
            return fate_in(home / f"{field.op.service}.db", marker, decrypt)
        refusals.append(answer.text)
    valid = valid or field.read(samples_of(field.op) | {"unit": seeded.home})
    if field.name in ONLY_COMPARED:
        control = request.send(request.body)
    elif valid is not None:
        control = request.send(field.write(request.body, valid))
    else:
        raise Unproven(f"The example has no valid value to compare with. {refusals[0]}")
    if not is_accepted(control):
        raise Unproven(f"The request fails without the marker too. {control.text}")
    return Fate.REFUSED


def try_forbidden_marker(seeded: SeededData, field: TextField) -> Fate:
    """Check that a field whose schema allows no marker, such as a month, refuses a name."""
    path, body = seeded.unsent(field.op)
    request = Request(seeded, field.op, path, body or {})
    answer = request.send(field.write(request.body, "Zelda Kanarie"))
    if is_accepted(answer) or f'"{field.name.removeprefix("items.")}' not in answer.text:
        raise Unproven(f"No error names the field. {answer.text}")
    return Fate.REFUSED


@pytest.mark.parametrize("service", SERVICES)
def test_only_reviewed_fields_are_stored_in_clear_text(
    seeded: SeededData, home: Path, service: str
) -> None:
    fields = [field for op in seeded.api.of(service) for field in text_fields(op)]
    faults = []
    by_fate = defaultdict[Fate, set[str]](set)
    for field in fields:
        try:
            by_fate[try_field(seeded, home, field)].add(str(field))
        except Unproven as reason:
            faults.append(f"{field}: {reason} Complete the example, or `new_request`.")

    clear = by_fate[Fate.CLEAR] | find_in_files(seeded, home, fields)
    reviewed = reviewed_fields(f"/{service}/")
    faults += [
        f"{name} is in clear text. Encrypt it, take an id instead, or list it in {PAGE}."
        for name in clear - reviewed
    ]
    faults += [f"{name} is not in clear text. Remove it from {PAGE}." for name in reviewed - clear]
    faults += [
        f"{name} was not stored. Let `new_request` get it stored, or add it to NOT_STORED."
        for name in by_fate[Fate.NOT_STORED] - clear
        if not any(fnmatchcase(name, pattern) for pattern in NOT_STORED)
    ]
    assert not faults, "\n".join(sorted(faults))


def find_in_files(seeded: SeededData, home: Path, fields: list[TextField]) -> set[str]:
    """Return the fields whose marker has reached any log or database, also by an event or a job."""
    seeded.api.system.settle_mail()
    # Among so many bytes, nine digits could occur by chance, so only the words are sought.
    names = {
        marker: str(field)
        for field in fields
        for marker in marked_texts(field).values()
        if marker.isalpha()
    }
    found = set()
    for file, markers in Search(names).in_files(home).items():
        # The local mailbox stands for the recipients' own.
        if not file.startswith("mailbox/"):
            found |= {names[marker] for marker in markers}
    return found
