"""Mailings and invitations, from an officer's request to a real mail server."""

import re
from datetime import timedelta
from uuid import UUID, uuid4

import pytest

from infra.localisation import clock
from infra.security.caller import Person as SignedIn
from services.mail.messages.models import automatic_id
from tests.mail.client import MailSystem, Person
from tests.support.branches import unused_branch
from tests.support.process import eventually

pytestmark = pytest.mark.slow

SENT = ("sent", None)


def test_mailing_reports_each_delivery(mail: MailSystem) -> None:
    reader = mail.join("2580")
    others = [mail.join("2580", prefix) for prefix in ("nobody", "blocked")]
    mail.join("2580", email=None)
    counts = {"no_address": 1, "unsubscribed": 0, "local_mailbox": False}
    assert mail.count_audience("2580") == {"recipients": 3, "bounced_before": 0, **counts}

    request = {"id": str(uuid4()), "text": "Hemligt <b>program</b> {{ 7*7 }}"}
    message = mail.send_mailing("2580", **request)
    assert mail.result(message["id"]) == {
        SENT: 1,
        ("bounced", "no_such_address"): 1,
        ("failed", "refused"): 1,
        ("suppressed", "no_address"): 1,
    }
    assert mail.send_mailing("2580", **request)["is_finished"]
    (received,) = mail.smtp.received(reader.email)
    assert received.text.startswith("Hemligt <b>program</b> {{ 7*7 }}\n")

    outputs = mail.running["mail"].log.read_text() + mail.call("GET", "mail", "/events").text
    for secret in ("Hemligt", "Nytt fr", reader.email, *(person.email for person in others)):
        assert secret not in outputs


def test_audience_never_exceeds_reach_of_sender(mail: MailSystem) -> None:
    own = mail.join("2581")
    neighbour = mail.join("2582")
    branch = mail.token("mail:send", "2581")
    district = mail.token("mail:send", "norrbotten")
    draft = {"subject": "Hej", "text": "Hej"}
    for unit in ("2582", "norrbotten", "SE"):
        assert (
            mail.call("POST", "mail", "/mailings", draft | {"unit": unit}, branch).status_code
            == 403
        )
        assert mail.count_audience(unit, branch)["status"] == 403

    assert mail.result(mail.send_mailing("2581", district)["id"]) == {SENT: 1}
    assert mail.result(mail.send_mailing("2581", branch)["id"]) == {SENT: 1}
    assert [len(mail.smtp.received(member.email)) for member in (own, neighbour)] == [2, 0]


def test_mailing_goes_to_filtered_list_or_chosen_members(mail: MailSystem) -> None:
    unit = unused_branch()
    lapsed = {"paid_until": "2021-01-01"}
    both = mail.join(unit, interests=["skola"], **lapsed)
    paid = mail.join(unit, interests=["skola"], paid_until=f"{clock.today().year + 1}-12-31")
    other = mail.join(unit, **lapsed)
    outsider = mail.join("2582")

    filtered = mail.send_mailing(unit, member_list="unpaid", interest="skola")
    assert mail.result(filtered["id"]) == {SENT: 1}
    assert filtered["interest"] == "skola"
    assert mail.result(mail.send_mailing(unit, member_ids=[paid.id])["id"]) == {SENT: 1}
    assert [len(mail.smtp.received(member.email)) for member in (both, paid, other)] == [1, 1, 0]
    draft = {"unit": unit, "subject": "Hej", "text": "Hej"}
    for name, value in (("interest", "okänt"), ("member_ids", [outsider.id])):
        assert (
            name in mail.call("POST", "mail", "/mailings", draft | {name: value}).json()["errors"]
        )
    counts = mail.post("mail", "/audience", {"unit": unit, "member_ids": [outsider.id, paid.id]})
    assert counts["recipients"] == 1


def test_invitation_says_which_of_the_chosen_it_cannot_reach(mail: MailSystem) -> None:
    member_ids = [mail.join("2583").id, mail.join("2583", email=None).id]
    request = {"id": str(uuid4()), "kind": "activity", "about_id": mail.plan_activity("2583")}

    for _ in range(2):
        sent = mail.post(
            "mail", "/invitations", request | {"unit": "2583", "member_ids": member_ids}
        )
        assert sent["audience"]["recipients"] == 1
        assert sent["audience"]["no_address"] == 1
        assert sent["skipped_ids"] == member_ids[1:]


def test_invitation_to_a_whole_list_counts_those_whom_it_is_sent_to(mail: MailSystem) -> None:
    unit = unused_branch()
    mail.join(unit, email=None)
    mail.join(unit)
    request = {"id": str(uuid4()), "kind": "activity", "about_id": mail.plan_activity(unit)}
    request |= {"unit": unit, "member_list": "all"}

    first = mail.post("mail", "/invitations", request)["audience"]

    assert first["recipients"] == 1
    assert first["no_address"] == 1
    assert mail.result(request["id"]) == {SENT: 1, ("suppressed", "no_address"): 1}
    assert mail.post("mail", "/invitations", request)["audience"] == first


def test_invitation_reaches_only_chosen_members_within_reach(mail: MailSystem) -> None:
    chosen = mail.join("2583")
    other = mail.join("2583")
    outsider = mail.join("2584")
    welcomer = mail.token("mail:invite", "2583")
    closed = mail.plan_activity("2584", open=False, closed_reason="Styrelse")
    request = {"kind": "activity", "about_id": mail.plan_activity("2583"), "unit": "2583"}

    def invite(**changes: object):
        return mail.call("POST", "mail", "/invitations", request | changes, welcomer)

    assert invite().status_code == 403
    assert invite(member_ids=[chosen.id], about_id=closed).status_code == 403
    assert "about_id" in invite(member_ids=[chosen.id], about_id=str(uuid4())).json()["errors"]
    refusals = [
        invite(member_ids=[chosen.id, member_id]).json()
        for member_id in (outsider.id, str(uuid4()))
    ]
    assert refusals[0] == refusals[1]
    assert "member_ids" in refusals[0]["errors"]

    message = invite(member_ids=[chosen.id], text="Ta med en vän.").json()
    assert mail.result(message["id"]) == {SENT: 1}
    text = mail.wait_for_mail(chosen, "Inbjudan: Skolan").text
    assert "Ta med en vän." in text
    assert "Var: Folkets hus" in text
    assert not mail.smtp.received(other.email)


def test_new_member_is_welcomed_with_next_open_activity(mail: MailSystem) -> None:
    mail.plan_activity("2560", title="Fika för nya")
    old = mail.join("2560")
    new = mail.join("2560", name="Maja Prov", joined_on=str(clock.today()))
    welcome = mail.wait_for_mail(new, "Välkommen till Exempelpartiet i Älvsbyn")
    assert welcome.text.startswith("Hej Maja!")
    assert "Fika för nya" in welcome.text
    assert re.search(r"\nhttp\S+/me/introduction\n", welcome.text)
    assert "List-Unsubscribe" not in welcome.email
    assert not mail.smtp.received(old.email)
    assert mail.count_audience("2560", names="new")["recipients"] == 1


def test_mail_has_language_of_member_and_name_from_settings(mail: MailSystem) -> None:
    settings = {"colour": "#0d6b7a"}
    assert mail.call("PATCH", "access", "/organisation", settings | {"name": "Provpartiet"}).ok
    try:
        new = mail.join("2521", language="en", joined_on=str(clock.today()))
        mail.wait_for_mail(new, "Welcome to Provpartiet in Pajala")
    finally:
        mail.call("PATCH", "access", "/organisation", settings)


def test_consultation_link_in_mail_lets_member_answer(mail: MailSystem) -> None:
    member = mail.join("2523")
    now = clock.now()
    question = {
        "unit": "2523",
        "question": "Ska vi ses oftare?",
        "options": ["Ja", "Nej"],
        "opens_at": clock.rfc3339(now),
        "closes_at": clock.rfc3339(now + timedelta(days=7)),
    }
    about_id = mail.post("campaign", "/consultations", question)["id"]
    invitation = {"kind": "consultation", "about_id": about_id, "unit": "SE"}
    for name, voters in (
        ("member_ids", [member.id]),
        ("member_list", "new"),
        ("interest", "skola"),
    ):
        refusal = mail.call("POST", "mail", "/invitations", invitation | {name: voters})
        assert name in refusal.json().get("errors", {})
    mail.post("mail", "/invitations", invitation)
    text = mail.wait_for_mail(member, "Rådslag: Ska vi ses oftare?").text
    token = re.search(r"https://samtal\.party\.example/svara#r=(\S+)", text)[1]
    assert (
        mail.post("access", "/consultation-links/token", {"token": token})["consultation_id"]
        == about_id
    )


def test_board_answer_is_mailed_to_everybody_who_was_asked(mail: MailSystem) -> None:
    member = mail.join("2523")
    mover = mail.join("2523")
    now = clock.now()
    question = {"unit": "2523", "question": "Vad förenar oss?", "statements": ["A", "B", "C"]}
    question |= {"opens_at": clock.rfc3339(now), "closes_at": clock.rfc3339(now + timedelta(7))}
    path = "/consultations/" + mail.post("campaign", "/consultations", question)["id"]
    latecomer = mail.join("2523")
    outsider = mail.join("2521")

    def to_do() -> list[str]:
        to_dos = mail.call("GET", "mail", "/week?unit=2523").json()["to_dos"]
        return [to_do["kind"] for to_do in to_dos]

    mail.post("campaign", f"{path}/close", {})
    assert "answer_consultation" in to_do()
    move = {"unit": "2521", "on": str(clock.today())}
    mail.post("membership", f"/members/{mover.id}/transfer", move)
    mail.post("campaign", f"{path}/board-answer", {"text": "Vi driver bussarna."})
    assert "answer_consultation" not in to_do()

    text = mail.wait_for_mail(member, "Styrelsens svar: Vad förenar oss?").text
    assert "Vi driver bussarna." in text
    assert "/svara#r=" in text
    mail.wait_for_mail(mover, "Styrelsens svar: Vad förenar oss?")
    # Mail is sent in order, so the others' copies would have arrived before a later mailing.
    mail.send_mailing("2523", member_ids=[latecomer.id])
    mail.wait_for_mail(latecomer, "Nytt från oss")
    for person in (latecomer, outsider):
        assert not [
            message for message in mail.smtp.received(person.email) if "svar" in message.subject
        ]


def test_test_message_goes_to_own_address_only(mail: MailSystem) -> None:
    draft = {"unit": "2521", "subject": "Våren", "text": "Hej"}

    def send(sender: Person | None):
        person = sender and SignedIn(UUID(sender.id), uuid4())
        token = mail.token("mail:send", "2521", subject=sender.id if sender else "x", person=person)
        return mail.call("POST", "mail", "/mailings/test", draft, token)

    chair = mail.join("2521")
    assert send(chair).json() == {"local_mailbox": False}
    mail.wait_for_mail(chair, "Test: Våren")
    assert send(mail.join("2521", "nobody")).status_code == 409
    assert send(mail.join("2521", email=None)).status_code == 409
    refusal = send(None)
    assert refusal.status_code == 403
    assert "Sign in" in refusal.json()["detail"]
    assert mail.call("GET", "mail", "/messages?unit=2521").json()["items"] == []


def test_mailing_cannot_take_the_id_of_a_reminder(mail: MailSystem) -> None:
    reminder_id = automatic_id(uuid4(), f"reminder {clock.today()}")
    body = {"id": str(reminder_id), "unit": "2514", "subject": "Hej", "text": "Hej"}
    response = mail.call("POST", "mail", "/mailings", body)
    assert response.status_code == 409
    assert "Use a random UUID" in response.json()["detail"]


def test_stopped_mailing_sends_nothing_more(mail: MailSystem) -> None:
    deferred = mail.join("2518", "later")
    message = mail.send_mailing("2518")
    path = f"/messages/{message['id']}"
    eventually(lambda: "deferred" in mail.call("GET", "mail", path).text, "the first attempt")
    under_way = "/messages?unit=2518&finished=false"
    assert message["id"] in mail.call("GET", "mail", under_way).text
    assert mail.post("mail", f"{path}/stop")["stopped_at"]
    assert message["id"] not in mail.call("GET", "mail", under_way).text
    assert mail.result(message["id"]) == {("suppressed", "stopped"): 1}
    assert not mail.smtp.received(deferred.email)


@pytest.mark.parametrize("subject", ["Hej\nBcc: x@example.se", "Hej\u2028då"])
def test_line_break_in_subject_is_refused(mail: MailSystem, subject: str) -> None:
    body = {"unit": "2514", "subject": subject, "text": "Hej"}
    assert (
        "line break" in mail.call("POST", "mail", "/mailings", body).json()["errors"]["subject"][0]
    )
