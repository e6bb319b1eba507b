"""Work that one version begins and a later version must finish.

It is kept as encrypted JSON, in which no check of the schema can see a change. `begin` runs on the
code that stores a format, and returns the ids that the `finish_` functions get in later versions.
"""

from contextlib import closing
from datetime import datetime, timedelta

from infra.core.errors import DecodeError
from infra.events import dead_letters
from infra.localisation import clock
from tests.conftest import System
from tests.contract.seeded_data import SeededData
from tests.contract.seeded_data.values import LONG_AGO, TODAY
from tests.membership.client import PURPOSE, Client
from tests.samtal.backup.installation import get
from tests.support.answer_links import database_of
from tests.support.process import answer_token, eventually
from tests.support.secret_mail import texts_sent_to
from tests.support.uploads import Uploader

Ids = dict[str, str]

DUPLICATE = {"name": "Signe Dubbel", "email": "signe@example.se", "phone": "+46701740611"}
TARGET = {"name": "Signe Dubbel-Ek", "email": "signe.ek@example.se", "phone": None}
FILE = f"Medlemsnr;Namn;E-post;Inträde\n8001;Ivar Import;ivar@example.se;{LONG_AGO}\n"
READER = "rut@example.se"
SCHEDULED_TEXT = "Det här skickas i morgon."
QUEUED_TEXT = "Det här ligger i kön."


def begin(seeded: SeededData) -> Ids:
    """Begin each kind of work in a branch of its own, where no recorded answer sees it."""
    system = seeded.api.system
    membership = seeded.membership
    unit = membership.new_branch()
    earlier = {"unit": unit, "joined_on": str(LONG_AGO), "personal_number": None}
    duplicate, target, reader = (
        membership.member(**earlier, **person) for person in (DUPLICATE, TARGET, {"email": READER})
    )
    system.settle()
    course = seeded.training.course(unit=unit, required=[], always_open=True)
    completion = {"member_id": duplicate, "completed_on": str(TODAY)}
    completion = seeded.training.write("POST", f"/sessions/{course}/completions", completion)
    membership.write("POST", f"/members/{duplicate}/merge", {"into": target})

    uploader = Uploader(system.running["membership"], seeded.api.token(unit=unit))
    import_id = uploader.upload(FILE.encode(), unit)
    uploader.preview(import_id)

    voters = [membership.member(**earlier) for _ in range(4)]
    system.settle()
    now = clock.now().isoformat()
    consultation = seeded.campaign.consultation(unit=unit, units=[unit], opens_at=now)
    system.settle()
    for voter in voters:
        _answer(system, consultation, voter, option=0)

    send_at = clock.rfc3339(clock.now() + timedelta(hours=12))
    ids = {"unit": unit, "duplicate": duplicate, "target": target, "reader": reader}
    ids |= {"completion": completion["id"], "import": import_id, "consultation": consultation}
    _write_to_reader(system, ids, text=SCHEDULED_TEXT, send_at=send_at)
    return ids | {"send_at": send_at}


def queue_mail(system: System, ids: Ids) -> None:
    """Leave a mail in the queue of an installation that has paused its sending."""
    _write_to_reader(system, ids, text=QUEUED_TEXT)
    eventually(lambda: get(system, "mail", "/status")["waiting"], "the mail waits")


def leave_dead_letter(system: System) -> None:
    with (
        closing(database_of(system.running["training"], "training")) as database,
        database.transaction() as session,
    ):
        dead_letters.store(session, "training", b"not an event", DecodeError("not JSON"), None)


def discard_dead_letter(system: System) -> None:
    [dead_letter] = get(system, "training", "/dead-letters")["items"]
    _post(system, "training", "/dead-letters/discard", {"ids": [dead_letter["id"]]})


def finish_merge(system: System, ids: Ids) -> None:
    path = f"/completions/{ids['completion']}"
    assert get(system, "training", path)["member_id"] == ids["target"]
    _post(system, "membership", f"/members/{ids['duplicate']}/merge/void", {})
    system.settle()
    assert DUPLICATE.items() <= _personal(system, ids["duplicate"]).items()
    assert TARGET.items() <= _personal(system, ids["target"]).items()
    assert get(system, "training", path)["member_id"] == ids["duplicate"]


def finish_import(system: System, ids: Ids) -> None:
    membership = Client.of(system.running["membership"])
    applied = Uploader(membership, system.token(unit=ids["unit"])).apply(ids["import"])
    assert applied["status"] == "applied"
    search = {"name": "Ivar Import", "unit": ids["unit"]}
    [member] = membership.with_purpose("/members/search", search).json()["items"]
    assert member["personal"]["email"] == "ivar@example.se"


def finish_consultation(system: System, ids: Ids) -> None:
    """The four ballots from before the backup count, and so does a new one."""
    path = f"/consultations/{ids['consultation']}"
    _answer(system, ids["consultation"], ids["reader"], option=1)
    _post(system, "campaign", f"{path}/close", {})
    assert get(system, "campaign", f"{path}/results")["counts"] == [4, 1]


def finish_scheduled_mail(system: System, ids: Ids) -> None:
    """This moves the services' clock, so it comes last."""
    assert not has_received(system, SCHEDULED_TEXT)
    system.running["mail"].advance_clock(datetime.fromisoformat(ids["send_at"]))
    eventually(lambda: has_received(system, SCHEDULED_TEXT), "the scheduled mail is sent")


def has_received(system: System, text: str) -> bool:
    return any(text in received for received in texts_sent_to(system, READER))


def _write_to_reader(system: System, ids: Ids, **fields: str) -> None:
    mailing = {"unit": ids["unit"], "member_ids": [ids["reader"]], "subject": "Nytt"}
    _post(system, "mail", "/mailings", mailing | fields)


def _answer(system: System, consultation: str, member_id: str, option: int) -> None:
    path = f"/consultations/{consultation}/answers"
    _post(system, "campaign", path, {"option": option}, answer_token(member_id, consultation))


def _personal(system: System, member_id: str) -> dict:
    membership = Client.of(system.running["membership"])
    return membership.get(f"/members/{member_id}", None, PURPOSE)["personal"]


def _post(system: System, service: str, path: str, body: dict, token: str | None = None) -> None:
    response = system.call("POST", service, path, body, token)
    assert response.ok, response.text
