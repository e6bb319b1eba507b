"""A registrar tries to read a ballot, and newcomers try to decide a consultation."""

from contextlib import closing

from tests.access.client import Member, ok
from tests.attacks.officers import BRANCH, Officers, send
from tests.conftest import System
from tests.contract.given import Given


def answer(member: Member, consultation_id: str, option: int) -> tuple[int, str | None]:
    body = {"consultation_id": consultation_id, "option": option}
    response = member.call("POST", "campaign", "/me/consultation-answers", body)
    return response.status_code, response.json().get("detail")


def test_merging_voter_into_dummy_shows_no_ballot(given: Given, system: System) -> None:
    with closing(Officers(system)) as officers:
        registrar, victim, dummy = map(officers, ("registrar", "member", "member"))
        asked = given.campaign.consultation(unit=BRANCH, units=None, options=["Lingon", "Hjortron"])
        system.settle()
        assert answer(victim, asked, 1)[0] == 201
        merge = f"membership POST /members/{victim.member_id}/merge"
        ok(send(system, registrar.session()["token"], merge, {"into": dummy.member_id}))
    system.settle()
    ok(dummy.use_code())

    export = ok(dummy.call("GET", "membership", "/me/export"))
    assert "Hjortron" not in str(export)
    assert "option" not in str(export["campaign"])
    wrong_guess, right_guess = (answer(dummy, asked, option) for option in (0, 1))
    assert wrong_guess == right_guess
    assert right_guess[0] == 409


def test_backdated_member_cannot_answer_open_consultation(given: Given, system: System) -> None:
    asked = given.campaign.consultation(unit=BRANCH, units=None)
    dummy = Member(system, BRANCH)
    ok(dummy.use_code())
    system.settle()

    assert answer(dummy, asked, 0)[0] == 403
    assert asked not in str(ok(dummy.call("GET", "campaign", "/me/consultations")))
