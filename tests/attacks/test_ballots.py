"""A registrar tries to read or cast a ballot, and newcomers try to decide a consultation."""

from contextlib import closing
from uuid import uuid4

from tests.access.client import Member, ok
from tests.attacks.links import token_of_a_link
from tests.attacks.officers import BRANCH, Officers, send
from tests.conftest import System
from tests.contract.seeded_data import SeededData
from tests.support.secret_mail import address_code_sent_to


def answer(member: Member, consultation_id: str, option: int) -> tuple[int, str | None]:
    body = {"consultation_id": consultation_id, "option": option}
    response = member.call("POST", "campaign", "/me/consultation-answers", body)
    return response.status_code, response.json().get("detail")


def test_merging_voter_into_dummy_shows_no_ballot(seeded: SeededData, system: System) -> None:
    with closing(Officers(system)) as officers:
        registrar, victim, dummy = map(officers, ("registrar", "member", "member"))
        asked = seeded.campaign.consultation(
            unit=BRANCH, units=None, options=["Lingon", "Hjortron"]
        )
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


def test_planted_address_gives_no_way_to_answer(seeded: SeededData, system: System) -> None:
    victim = Member(system, BRANCH, email=None)
    honest = Member(system, BRANCH)
    asked = seeded.campaign.consultation(unit=BRANCH, units=None)
    dummy = Member(system, BRANCH)
    merge = f"/members/{dummy.member_id}/merge"
    ok(system.call("POST", "membership", merge, {"into": victim.member_id}))
    system.settle()
    victim.email = dummy.email
    ok(victim.use_code())
    assert answer(victim, asked, 0)[0] == 403

    for member in (victim, honest):
        ok(member.use_code())
        member.email = f"{uuid4().hex}@example.se"
        ok(member.call("POST", "membership", "/me/address", {"email": member.email}))
        code = {"code": address_code_sent_to(system, member.email)}
        ok(member.call("POST", "membership", "/me/address/confirm", code))
        system.settle()
        ok(member.use_code())
    assert answer(victim, asked, 0)[0] == 403
    assert answer(honest, asked, 0)[0] == 201

    token = token_of_a_link(seeded, asked, victim.member_id)
    path = f"/consultations/{asked}"
    question = ok(system.call("GET", "campaign", f"{path}/question", token=token))
    assert question["has_imposed_address"]
    refusal = system.call("POST", "campaign", f"{path}/answers", {"option": 0}, token)
    assert refusal.json()["type"] == "email_changed_after_opening"


def test_backdated_member_cannot_answer_open_consultation(
    seeded: SeededData, system: System
) -> None:
    asked = seeded.campaign.consultation(unit=BRANCH, units=None)
    dummy = Member(system, BRANCH)
    ok(dummy.use_code())
    system.settle()

    assert answer(dummy, asked, 0)[0] == 403
    assert asked not in str(ok(dummy.call("GET", "campaign", "/me/consultations")))
