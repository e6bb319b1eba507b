"""An officer invents a member with a signer's address, to find or cancel their signature."""

from contextlib import closing

from infra.localisation import clock
from tests.access.client import ok
from tests.attacks.links import sign_elsewhere
from tests.attacks.officers import BRANCH, Officers, new_address, send
from tests.conftest import System


def test_invented_member_reaches_no_signature_in_another_branch(embedded: System) -> None:
    today = str(clock.today())
    person = {"name": "Siv Sen", "email": new_address()}
    petition_id = sign_elsewhere(embedded, "Bussen", person)
    names = f"membership GET /petitions/{petition_id}/signatures"

    with closing(Officers(embedded)) as officer:
        chair = officer("chair")
        ok(chair.use_passkey())
        token = chair.session()["token"]
        invented = {"unit": BRANCH, "joined_on": today, "source": "digital", **person}
        path = f"/members/{ok(send(embedded, token, 'membership POST /members', invented))['id']}"
        assert ok(send(embedded, token, f"membership GET {path}/export"))["signatures"] == []
        leaving = {"left_on": today, "reason": "own_request"}
        ok(send(embedded, token, f"membership POST {path}/leave", leaving))
        ok(send(embedded, token, f"membership POST {path}/erase", {}))
        assert send(embedded, token, names).status_code == 403

    [signature] = ok(send(embedded, embedded.token(), names))["items"]
    assert signature["name"] == person["name"]
