"""Makes random changes to the register, in each of the ways that people, files and jobs do."""

import csv
from collections.abc import Callable
from itertools import count
from pathlib import Path
from random import Random
from typing import Any
from uuid import UUID

from infra.localisation import clock
from tests.access.client import ok
from tests.conftest import System
from tests.membership.client import Client
from tests.samtal.in_process import operate

BRANCHES = ("1280", "1281", "0180")


class RegisterChanges:
    """Changes a member at most once between two calls of `begin_round`.

    A second change would make the subscriber fetch the member, and so hide a missing event.
    """

    def __init__(self, system: System, folder: Path, random: Random) -> None:
        self.system = system
        self._folder = folder
        self._random = random
        self.code_name_ids: set[str] = set()
        self.erased_emails: list[str] = []
        self.opt_outs: dict[str, bool] = {}
        """What `mail_opted_out` must be for the members who made a choice in this round."""
        self._untouched: list[dict[str, Any]] = []
        self._follow_ups: dict[str, Callable[[], object]] = {}
        self._numbers = count(1000)

    @property
    def client(self) -> Client:
        return Client.of(self.system.running["membership"])

    def read_members(self) -> list[dict[str, Any]]:
        page = self.client.get("/members?status=member&limit=500", purpose="Comparison")
        assert page["next"] is None
        return [member for member in page["items"] if member["id"] not in self.code_name_ids]

    def begin_round(self) -> list[Callable[[], object]]:
        """Return a request of each kind and the last round's follow-ups, in a random order."""
        members = [member for member in self.read_members() if member["id"] not in self._follow_ups]
        self._untouched = sorted(members, key=lambda member: member["id"])
        self._random.shuffle(self._untouched)
        changes = [
            *self._follow_ups.values(),
            *(self.join, self.join_in_batch),
            *(self.edit, self.edit_own_details, self.transfer, self.correct_unit, self.join_club),
            *(self.unsubscribe, self.record_opt_out, self.leave_and_return, self.leave_and_erase),
            *(self.resign, self.join_and_lapse, self.merge, self.pseudonymise),
        ]
        self._follow_ups = {}
        self.opt_outs = {}
        self._random.shuffle(changes)
        return changes

    def join(self) -> None:
        self._post("/members", **self._new_member())

    def join_in_batch(self, size: int = 10) -> None:
        self._post("/members/batch", items=[self._new_member() for _ in range(size)])

    def import_file(self) -> None:
        rows = [self._new_member() for _ in range(30)]
        for _ in range(15):
            number = self._untouched.pop()["personal"]["member_number"]
            rows.append({"member_number": number, **self._details()})
        self._import(rows, "30 created, 15 changed")

    def edit(self) -> None:
        details = self._details() | {"name": f"Åsa Öberg {next(self._numbers)}"}
        field, value = self._random.choice(sorted(details.items()))
        ok(self.client.send("PATCH", self._pick(), {field: value}, purpose="Correction"))

    def edit_own_details(self) -> None:
        token = self.client.sign_in(self._untouched.pop())
        ok(self.client.send("PATCH", "/me", {"street": self._details()["street"]}, token))

    def transfer(self) -> None:
        member = self._untouched.pop()
        unit = self._register_club(self._random.choice(BRANCHES))
        self._post(f"/members/{member['id']}/transfer", unit=unit, on=str(clock.today()))

    def correct_unit(self) -> None:
        member = self._post("/members", **self._new_member())
        self._later(member["id"], f"/members/{member['id']}/correct", unit="1480")

    def join_club(self) -> None:
        """Let somebody join a club, which is later merged into another club."""
        unit = self._register_club("1280")
        member = self._post("/members", **self._new_member() | {"unit": unit})
        self._later(member["id"], f"/units/{unit}/merge", into=self._register_club("1280"))

    def unsubscribe(self) -> None:
        member = self._untouched.pop()
        self._choose_mailings(member, is_wanted=False)
        self._follow_ups[member["id"]] = lambda: self._choose_mailings(member, is_wanted=True)

    def record_opt_out(self) -> None:
        member_id = self._untouched.pop()["id"]
        self._post(f"/members/{member_id}/opt-out", mail=True)
        self.opt_outs[member_id] = True

    def leave_and_return(self) -> None:
        member_id = self._untouched.pop()["id"]
        path = f"/members/{member_id}"
        today = str(clock.today())
        self._post(f"{path}/leave", left_on=today, reason="own_request")
        if self._random.getrandbits(1):
            self._later(member_id, f"{path}/leave/void", left_on=today)
        else:
            self._later(member_id, f"{path}/rejoin", unit="1280", joined_on=today, source="digital")

    def leave_and_erase(self) -> None:
        member = self._untouched.pop()
        self._post(f"/members/{member['id']}/leave", left_on=str(clock.today()), reason="death")
        self._post(f"/members/{member['id']}/erase")
        self.erased_emails.append(member["personal"]["email"])

    def resign(self) -> None:
        ok(self.client.send("POST", "/me/leave", {}, self.client.sign_in(self._untouched.pop())))

    def join_and_lapse(self) -> None:
        """Let somebody join who has not paid for years. A job later ends the membership."""
        unit = self._register_club("1281")
        member = self._post("/members", **self._new_member() | {"unit": unit, "paid_until": "2023"})
        self._later(member["id"], "/lapses/endings", unit=unit, count=1)

    def merge(self) -> None:
        path = self._pick()
        into = self._untouched.pop()["id"]
        self._post(f"{path}/merge", into=into)
        if self._random.getrandbits(1):
            self._later(into, f"{path}/merge/void")

    def pseudonymise(self) -> None:
        member = self._untouched.pop()
        self.code_name_ids.add(self._post(f"/members/{member['id']}/pseudonymise")["id"])
        self.erased_emails.append(member["personal"]["email"])

    def _pick(self) -> str:
        return f"/members/{self._untouched.pop()['id']}"

    def _post(self, path: str, **body: object) -> Any:
        return ok(self.client.send("POST", path, body))

    def _later(self, member_id: str, path: str, **body: object) -> None:
        """Send a request in the next round, in which nothing else changes the member."""
        self._follow_ups[member_id] = lambda: self._post(path, **body)

    def _register_club(self, branch: str) -> str:
        code = f"{branch}-club{next(self._numbers)}"
        self._post("/units", code=code, name=code, kind="association", parent=branch)
        return code

    def _choose_mailings(self, member: dict[str, Any], *, is_wanted: bool) -> None:
        token = self.client.sign_in(member)
        ok(self.system.call("PATCH", "mail", "/me/preferences", {"mailings": is_wanted}, token))
        self.opt_outs[member["id"]] = not is_wanted

    def _details(self) -> dict[str, str]:
        number = next(self._numbers)
        return {
            "email": f"asa{number}@example.org",
            "phone": f"+4670123{number}",
            "street": f"Provgatan {number}",
        }

    def _new_member(self) -> dict[str, str]:
        number = next(self._numbers)
        return {
            "id": str(UUID(int=self._random.getrandbits(128), version=4)),
            "member_number": str(number),
            "name": f"Åsa Öberg {number}",
            "unit": self._random.choice(BRANCHES),
            "joined_on": "2022-03-04",
            "source": "digital",
            **self._details(),
        }

    def _import(self, rows: list[dict[str, str]], outcome: str) -> None:
        path = self._folder / "members.csv"
        with path.open("w", encoding="utf-8", newline="") as file:
            writer = csv.DictWriter(file, list(rows[0]))
            writer.writeheader()
            writer.writerows(rows)
        assert outcome in operate(self.client, "import", "members", path).stdout
