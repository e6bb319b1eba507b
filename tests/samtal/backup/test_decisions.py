"""What a restore repeats reaches the running services once, and a wrong import is undone."""

from pathlib import Path
from uuid import uuid4

import pytest
import requests

from infra.localisation import clock
from tests.conftest import System
from tests.samtal.backup.installation import BRANCH, YEAR, Installation, get
from tests.servers import PostgresServer
from tests.support.process import eventually

pytestmark = [pytest.mark.timeout(600), pytest.mark.extended]


def change(system: System, method: str, path: str, body: object) -> None:
    headers = {"Authorization": f"Bearer {system.token()}", "X-Purpose": "Request"}
    url = system.url("membership") + path
    response = requests.request(method, url, json=body, headers=headers, timeout=60)
    assert response.ok, response.text


def register(system: System, name: str, number: str) -> str:
    body = {"id": str(uuid4()), "unit": BRANCH, "joined_on": f"{YEAR}-04-05", "source": "digital"}
    body |= {"name": name, "email": f"{number}@example.se", "member_number": number}
    change(system, "POST", "/members", body)
    return body["id"]


def count_mail(samtal: Installation, system: System) -> int:
    system.settle_mail()
    return len(list((samtal.home / "mailbox" / "new").iterdir()))


def test_decisions_are_repeated_and_the_import_is_undone(
    real_installation: Installation, databases: PostgresServer, tmp_path: Path
) -> None:
    samtal = real_installation
    today = str(clock.today())
    role_id = str(uuid4())
    file = tmp_path / "wrong.csv"
    file.write_text(f"member_number,name,left_on,reason\n3,Ida Alm,{today},own_request\n")
    samtal.samtal("migrate")
    with samtal.running() as system:
        system.settle()
        registrar = register(system, "Petra Ek", "1")
        expelled = register(system, "Bo Berg", "2")
        imported = register(system, "Ida Alm", "3")
        role = {"id": role_id, "member_id": registrar, "unit": BRANCH, "role": "registrar"}
        change(system, "POST", "/roles", role | {"started_on": today})
        system.settle_mail()
        samtal.samtal("backup", tmp_path / "night")
        change(system, "POST", f"/roles/{role_id}/end", {"ended_on": today})
        departure = {"left_on": today, "reason": "exclusion"}
        change(system, "POST", f"/members/{expelled}/leave", departure)
        change(system, "PATCH", f"/members/{registrar}", {"email": "new@example.se"})
        samtal.samtal("import", "members", file, "--ended", 1)
        assert get(system, "membership", f"/members/{imported}")["status"] == "left"
        system.run_jobs("membership.publish_notices")
        mail_count = count_mail(samtal, system)
    command = ("restore", tmp_path / "night")
    eventually(lambda: "has data" in samtal.samtal(*command, ok=False), "it is stopped")

    output = samtal.samtal(*command, "--replace")

    assert "  memberships ended: 1\n  roles ended: 1\n" in output
    assert "because an import did it:\n  memberships ended: 1\n" in output
    assert "events_committed" not in output
    known_ends = databases.execute("SELECT ended_on FROM known_role", database="backup_access")
    assert known_ends.split() == [today]
    with samtal.running() as system:
        assert get(system, "membership", f"/members/{expelled}")["status"] == "left"
        assert get(system, "membership", f"/members/{imported}")["status"] == "member"
        assert count_mail(samtal, system) == mail_count
        assert get(system, "metrics", f"/goals/members_total?unit={BRANCH}")["value"] == 2
        samtal.samtal("verify")
