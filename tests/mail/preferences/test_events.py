"""Preferences in a running Samtal, from a real message to the other services' events."""

import re
from uuid import UUID, uuid4

import pytest
import requests

from infra.localisation.clock import now, rfc3339, today
from tests.mail.client import MailSystem
from tests.mail.factories import token_in
from tests.support.branches import unused_branch

pytestmark = pytest.mark.slow

UNIT = unused_branch()


def test_one_click_stops_mailings_until_member_is_erased(mail: MailSystem) -> None:
    person = mail.join(UNIT)
    mail.settle()
    mail.send_mailing(UNIT)
    message = mail.wait_for_mail(person, "Nytt från oss")
    [token] = re.findall(r"/avregistrera#k=([\w-]+)", message.text)
    path = "/mail/" + str(message.email["List-Unsubscribe"]).strip("<> ").partition("/mail/")[2]
    form = dict([message.email["List-Unsubscribe-Post"].split("=")])
    assert requests.post(mail.url("access") + path, data=form, timeout=90).ok
    assert not mail.post("mail", "/preferences/lookup", {"token": token})["mailings"]
    for unit, count in ((UNIT, 1), ("0180", 0)):
        counts = mail.post("mail", "/audience", {"unit": unit, "member_ids": [person.id]})
        assert counts["recipients"] == 0
        assert counts["unsubscribed"] == count
    assert mail.post("mail", "/audience", {"unit": UNIT})["unsubscribed"] == 1
    second = mail.send_mailing(UNIT)["id"]
    assert mail.result(second) == {("suppressed", "unsubscribed"): 1}

    leaving = {"left_on": str(today()), "reason": "own_request"}
    mail.post("membership", f"/members/{person.id}/leave", leaving)
    mail.post("membership", f"/members/{person.id}/erase")
    mail.settle()
    assert mail.call("POST", "mail", "/preferences/lookup", {"token": token}).status_code == 404
    assert mail.result(second) == {("suppressed", "unsubscribed"): 1}


def test_prospect_who_joins_keeps_preferences(mail: MailSystem) -> None:
    prospect_id = uuid4()
    prospect = {"id": str(prospect_id), "unit": "2462", "source": "conversation"}
    prospect |= {"name": "Nyfiken Nilsson", "email": f"{prospect_id}@example.se"}
    prospect |= {"consent_at": rfc3339(now())}
    mail.post("membership", "/prospects", prospect)
    choice = {"token": token_in(mail, prospect_id), "mailings": False}
    assert mail.call("PATCH", "mail", "/preferences", choice).ok
    mail.join("2462", prospect_id=str(prospect_id))
    mail.settle()
    assert mail.result(mail.send_mailing("2462")["id"]) == {("suppressed", "unsubscribed"): 1}


def test_register_follows_choices_and_merges(mail: MailSystem) -> None:
    unit = unused_branch()
    duplicate = mail.join(unit)
    target = mail.join(unit)
    token = token_in(mail, UUID(duplicate.id))

    def is_opted_out(member_id: str) -> bool:
        mail.settle()
        headers = {"Authorization": f"Bearer {mail.token()}", "X-Purpose": "Newsletter"}
        url = f"{mail.url('membership')}/members/{member_id}"
        return bool(requests.get(url, headers=headers, timeout=90).json()["mail_opted_out"])

    assert mail.call("PATCH", "mail", "/preferences", {"token": token, "mailings": False}).ok
    assert is_opted_out(duplicate.id) is True
    assert is_opted_out(target.id) is False
    mail.post("membership", f"/members/{duplicate.id}/merge", {"into": target.id})
    assert is_opted_out(target.id)
    token = token_in(mail, UUID(target.id))
    assert mail.call("PATCH", "mail", "/preferences", {"token": token, "mailings": True}).ok
    assert not is_opted_out(target.id)
