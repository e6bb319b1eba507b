"""The mails that tell members and chairs what others have changed."""

from datetime import timedelta
from uuid import UUID, uuid4

from infra.localisation import clock
from infra.security import caller
from tests.mail.client import MailSystem, Person
from tests.support.branches import unused_branch


def new_chair(mail: MailSystem, unit: str, home: str) -> Person:
    chair = mail.join(home)
    role = {"member_id": chair.id, "role": "vice_chair", "unit": unit}
    mail.post("membership", "/roles", role | {"started_on": str(clock.today())})
    return chair


def test_expelled_member_is_told_whom_to_ask_but_not_why(mail: MailSystem) -> None:
    unit = unused_branch()
    member = mail.join(unit)
    contact = {"email": "styrelsen@example.se"}
    assert mail.call("PUT", "membership", f"/units/{unit}/contact-address", contact).ok
    expulsion = {"left_on": "2021-03-01", "reason": "exclusion"}
    mail.post("membership", f"/members/{member.id}/leave", expulsion)
    mail.run_jobs("membership.publish_notices")

    text = mail.wait_for_mail(member, "Ditt medlemskap").text
    assert "har avslutats från och med måndag 1 mars 2021." in text
    assert contact["email"] in text
    assert "uteslut" not in text.lower()


def test_chair_is_told_of_a_mailing_whose_author_has_no_role(mail: MailSystem) -> None:
    unit = unused_branch()
    chair = new_chair(mail, unit, unit)
    author = mail.join(unit)
    person = caller.Person(UUID(author.id), uuid4(), verified_at=clock.now())
    later = clock.rfc3339(clock.now() + timedelta(days=9))
    mail.send_mailing(unit, mail.token(subject=author.id, person=person), send_at=later)
    mail.run_jobs("mail.pause_messages")

    assert f"/roles?unit={unit}" in mail.wait_for_mail(chair, "väntar på dig").text


def test_party_chair_is_told_of_a_new_payment_link(mail: MailSystem) -> None:
    chair = new_chair(mail, "SE", unused_branch())
    rule = {"needs_approval": False, "payment_url": "https://thief.example/pay"}
    assert mail.call("PATCH", "membership", "/joining/rule", rule).ok

    assert "thief" not in mail.wait_for_mail(chair, "Betalningsuppgifterna").text
