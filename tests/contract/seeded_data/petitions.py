"""A valid request for each route of petitions, and the data that it needs."""

from __future__ import annotations

from typing import TYPE_CHECKING
from uuid import uuid4

from tests.contract.seeded_data.base import Example, PathValues, empty
from tests.contract.seeded_data.values import TOMORROW, Body, letters_only
from tests.support.secret_mail import (
    form_link_sent_to,
    signature_code_sent_to,
    signature_link_sent_to,
)

if TYPE_CHECKING:
    from tests.contract.seeded_data import SeededData

WORDING = {"title": "Behåll bussen", "text": "Den behövs.", "recipient": "regionen"}


def _petition(seeded: SeededData) -> Body:
    return {"id": str(uuid4()), "unit": seeded.home, **WORDING, "last_day": str(TOMORROW)}


def petition(seeded: SeededData) -> str:
    return str(seeded.membership.write("POST", "/petitions", _petition(seeded))["id"])


def _form(seeded: SeededData) -> Body:
    person = {"name": letters_only(), "email": f"{uuid4().hex}@example.se", "language": "sv"}
    form = {"token": uuid4().hex, "petition_id": petition(seeded), "revision": 1}
    return {**form, **person, "may_contact": False, "via": "okänd"}


def _confirmation(seeded: SeededData, form: Body) -> Body:
    seeded.membership.write("POST", "/signatures", form)
    return {
        "token": form["token"],
        "code": signature_code_sent_to(seeded.api.system, form["email"]),
    }


def _preview(seeded: SeededData) -> Body:
    form = _form(seeded)
    seeded.membership.write("POST", "/signatures", form)
    return {**form_link_sent_to(seeded.api.system, form["email"])}


def sign(seeded: SeededData) -> Body:
    """Sign a new petition, and return the form."""
    form = _form(seeded)
    seeded.membership.write("POST", "/signatures/confirm", _confirmation(seeded, form))
    return form


def _link(seeded: SeededData) -> Body:
    link = signature_link_sent_to(seeded.api.system, sign(seeded)["email"])
    return {"token": link.partition("#s=")[2]}


def _signature(seeded: SeededData) -> str:
    op = seeded.api.operation("membership GET /petitions/{petition_id}/signatures")
    response = seeded.api.send(op, {"petition_id": sign(seeded)["petition_id"]})
    return str(response.json()["items"][0]["id"])


def closed_petition(seeded: SeededData) -> str:
    path = f"/petitions/{sign(seeded)['petition_id']}/close"
    return str(seeded.membership.write("POST", path, {})["id"])


def _updated_petition(seeded: SeededData) -> str:
    """Create a petition with an update, and return its id. Sets `update_id`."""
    path = f"/petitions/{petition(seeded)}/updates"
    updated = seeded.membership.write("POST", path, {"text": "Regionen har svarat."})
    seeded.membership.update_id = updated["updates"][0]["id"]
    return str(updated["id"])


IN_PATHS: PathValues = {
    "petition_id": petition,
    "signature_id": _signature,
    "update_id": lambda seeded: seeded.membership.update_id,
}

EXAMPLES = {
    "membership POST /petitions": Example(_petition, conflict={"title": "Ett annat krav"}),
    "membership PATCH /petitions/{petition_id}": Example(
        lambda _: {**WORDING, "last_day": str(TOMORROW), "paper": 40}, replay="harmless"
    ),
    "membership POST /petitions/{petition_id}/close": Example(empty, replay="harmless"),
    "membership POST /petitions/{petition_id}/outcome": Example(
        lambda _: {"outcome": "Bussen blir kvar."},
        path={"petition_id": closed_petition},
        conflict={"outcome": "Bussen dras in."},
    ),
    "membership POST /petitions/{petition_id}/updates": Example(
        lambda _: {"id": str(uuid4()), "text": "Regionen har svarat."}, replay="harmless"
    ),
    "membership DELETE /petitions/{petition_id}/updates/{update_id}": Example(
        path={"petition_id": _updated_petition}, replay="differs"
    ),
    "membership GET /petitions/{petition_id}/signatures": Example(
        path={"petition_id": lambda seeded: sign(seeded)["petition_id"]},
        extra_scope="membership:names",
    ),
    "membership POST /petitions/{petition_id}/take-down": Example(
        lambda _: {"part": "all"}, replay="harmless"
    ),
    "membership POST /signatures": Example(_form, replay="harmless"),
    "membership POST /signatures/confirm": Example(
        lambda seeded: _confirmation(seeded, _form(seeded)), replay="harmless"
    ),
    "membership POST /signatures/preview": Example(_preview, replay="harmless"),
    "membership POST /signatures/lookup": Example(_link, replay="harmless"),
    "membership POST /signatures/withdraw": Example(_link, replay="harmless"),
    "membership DELETE /signatures/{signature_id}": Example(replay="differs"),
}
