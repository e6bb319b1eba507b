"""A fee system and a volunteer app work beside the officers, lose answers, crash and repeat.

Both follow docs/integrating.md, with connections of their own. The fee system calls over HTTP, and
the app over RPC. Each of the week's days is one round of work, and the clock is not moved.
"""

import json
import re
import shlex
from contextlib import closing, suppress
from random import Random
from urllib.parse import urlencode
from uuid import uuid4

import pytest

from infra.localisation import clock
from infra.security.caller import Person
from tests.samtal.in_process import operate
from tests.support.process import PROJECT
from tests.support.rpc import PlainCaller, payload
from tests.support.ticker import read_settings, request_token

TODAY = str(clock.today())
PAID_UNTIL = f"{clock.today().year + 1}-12-31"
PURPOSE = {"X-Purpose": "Membership fees"}


class CrashError(Exception):
    """The system dies after Samtal has answered, and before it has stored the answer."""


class OtherSystem:
    """A system with a queue of writes, of which only `disk` survives a crash."""

    def __init__(self, samtal, command, state):
        self.samtal = samtal
        self.settings = read_settings(operate(samtal.running["access"], *command).stdout)
        self.chance = Random(32)
        self.state = {"queue": [], **state}
        self.commit()

    def token(self):
        return request_token(self.settings).json()["access_token"]

    def commit(self):
        self.disk = json.dumps(self.state)

    def enqueue(self, **write):
        self.state["queue"].append({"key": str(uuid4()), **write})
        self.commit()

    def work(self, crash_rate):
        """Send the queued writes, until there are none or the system crashes."""
        with suppress(CrashError):
            while self.state["queue"]:
                write = self.state["queue"].pop(0)
                self.send(write)
                if self.chance.random() < crash_rate:
                    raise CrashError
                self.commit()
        self.state = json.loads(self.disk)

    def finish(self):
        while self.state["queue"]:
            self.work(crash_rate=0.4)


class FeeSystem(OtherSystem):
    def __init__(self, samtal):
        guide = (PROJECT / "docs/integrating.md").read_text("utf-8")
        (command,) = re.findall(r"^samtal (.*) > fees.env", guide, re.MULTILINE)
        super().__init__(samtal, shlex.split(command), {"members": {}, "withheld": 0})
        feed = self.call("GET", "/events?limit=1").json()
        self.state["place"] = {"after": feed["head"], "epoch": feed["epoch"]}
        self.commit()

    def call(self, method, path, body=None, headers=PURPOSE):
        membership = self.samtal.running["membership"]
        return membership.call(method, "membership", path, body, self.token(), headers)

    def send(self, write):
        headers = PURPOSE | {"Idempotency-Key": write["key"]}
        answer = self.call(write["method"], write["path"], write["body"], headers)
        if not answer.ok:
            assert answer.json()["type"] == "answer_withheld", answer.text
            self.state["withheld"] += 1

    def pay(self, member_id):
        self.enqueue(
            method="PUT", path=f"/members/{member_id}/fee", body={"paid_until": PAID_UNTIL}
        )

    def follow_changes(self):
        self.samtal.settle()
        query = urlencode(self.state["place"])
        page = self.call("GET", f"/events?names=member_changed&{query}").json()
        for member_id in {event["data"]["member_id"] for event in page["items"]}:
            answer = self.call("GET", f"/members/{member_id}")
            if answer.status_code == 404:
                self.state["members"].pop(member_id, None)
            else:
                self.state["members"][member_id] = answer.json()
        self.state["place"] = {"after": page["next"], "epoch": page["epoch"]}
        self.commit()


class VolunteerApp(OtherSystem):
    def __init__(self, samtal, rpc):
        command = ["connection", "add", "app", "--scope", "campaign:read campaign:write"]
        super().__init__(samtal, command, {"reports": {}})
        self.rpc = rpc

    def call(self, method, key=None, **arguments):
        context = {"nameko.auth_token": self.token(), "nameko.idempotency_key": key}
        self.rpc.send(f"campaign.{method}", payload(**arguments), headers=context)
        reply = self.rpc.reply()
        return reply["result"] or reply["error"]["problem"]

    def send(self, write):
        """A new report has no id, so only the key keeps a repetition from counting twice."""
        old_id = write.get("corrects")
        if old_id is None:
            answer = self.call("log_conversation", write["key"], **write["report"])
        else:
            arguments = {"conversation_id": old_id, "id": write["key"], **write["report"]}
            answer = self.call("correct_conversation", write["key"], **arguments)
        if answer.get("type") == "conversation_voided":
            again = write | {"key": str(uuid4()), "corrects": answer["corrected_by"]}
            self.state["queue"].insert(0, again)
        elif answer.get("type") != "answer_withheld":
            self.state["reports"][answer["id"]] = answer

    def reconcile(self):
        listed = self.call("list_conversations", sent_by_me=True, limit=500)["items"]
        self.state["reports"] = {report["id"]: report for report in listed}
        self.commit()

    def count(self):
        reports = self.state["reports"].values()
        return sum(report["count"] for report in reports if not report["voided_at"])


class Officer:
    def __init__(self, samtal):
        self.samtal = samtal
        person = Person(uuid4(), uuid4(), verified_at=clock.now())
        self.token = samtal.token(subject=str(person.member_id), person=person)

    def call(self, method, service, path, body=None):
        answer = self.samtal.running[service].call(method, service, path, body, self.token, PURPOSE)
        assert answer.ok, answer.text
        return answer.json()

    def add_branch(self):
        unit = {"code": uuid4().hex[:8], "name": "Veckoby", "kind": "branch", "parent": "skane"}
        return self.call("POST", "membership", "/units", unit | {"on": "2024-01-01"})["code"]

    def register(self, unit):
        person = {"name": f"Medlem {uuid4().hex}", "joined_on": "2024-05-04", "source": "digital"}
        return self.call("POST", "membership", "/members", person | {"unit": unit})["id"]

    def read_member(self, member_id):
        return self.call("GET", "membership", f"/members/{member_id}")

    def take_back_payment(self, member_id):
        change = {"paid_until": None, "revision": self.read_member(member_id)["revision"]}
        self.call("PUT", "membership", f"/members/{member_id}/fee", change)


@pytest.mark.story(32)
def test_both_systems_and_samtal_agree_at_the_end_of_the_week(real, broker):
    officer = Officer(real)
    unit = officer.add_branch()
    fees = FeeSystem(real)
    members = [officer.register(unit) for _ in range(7)]
    charged_back, wrongly_ended, erased, *others = members
    fees.follow_changes()

    def report(count, member_id):
        about = {"unit": unit, "arena": "door", "held_on": TODAY}
        return about | {"count": count, "logged_by": member_id}

    with closing(PlainCaller(broker.uri)) as rpc:
        app = VolunteerApp(real, rpc)

        # Monday to Thursday: ordinary work, with crashes.
        for member_id in others:
            fees.pay(member_id)
            app.enqueue(report=report(3, member_id))
            fees.work(crash_rate=0.5)
            app.work(crash_rate=0.5)
            fees.follow_changes()
        fees.finish()
        app.finish()

        # Friday: the officers change what the two systems have written.
        fees.pay(charged_back)
        fees.work(crash_rate=1)
        assert officer.read_member(charged_back)["paid_until"] == PAID_UNTIL
        officer.take_back_payment(charged_back)
        fees.finish()
        report_id = next(iter(app.state["reports"]))
        correction = report(4, others[0]) | {"id": str(uuid4())}
        officer.call("POST", "campaign", f"/conversations/{report_id}/correct", correction)
        app.enqueue(corrects=report_id, report=report(5, others[0]))
        app.finish()

        # Saturday: the fee system ends the wrong membership, and takes that back.
        path = f"/members/{wrongly_ended}/leave"
        fees.enqueue(method="POST", path=path, body={"left_on": TODAY, "reason": "unpaid"})
        fees.finish()
        fees.follow_changes()
        assert fees.state["members"][wrongly_ended]["status"] == "left"
        fees.enqueue(method="POST", path=f"{path}/void", body={"left_on": TODAY})
        fees.finish()

        # Sunday: a member is erased while both systems still wait for an answer about her.
        fees.pay(erased)
        app.enqueue(report=report(2, erased))
        fees.work(crash_rate=1)
        app.work(crash_rate=1)
        leaving = {"left_on": TODAY, "reason": "own_request"}
        officer.call("POST", "membership", f"/members/{erased}/leave", leaving)
        assert real.call("POST", "membership", f"/members/{erased}/erase", {}).ok
        operate(real.running["access"], "wait")
        fees.finish()
        app.finish()
        fees.follow_changes()
        app.reconcile()

    remaining = {key: officer.read_member(key) for key in members if key != erased}
    copied = {key: fees.state["members"][key]["revision"] for key in remaining}
    assert copied == {key: member["revision"] for key, member in remaining.items()}
    assert remaining[charged_back]["paid_until"] is None
    assert remaining[wrongly_ended]["status"] == "member"
    assert remaining[wrongly_ended]["previous_left_on"] is None
    assert [remaining[key]["paid_until"] for key in others] == [PAID_UNTIL] * 4
    assert app.count() == 5 + 3 + 3 + 3 + 2
    assert officer.call("GET", "metrics", f"/goals/conversations?unit={unit}")["value"] == 16
    assert fees.state["withheld"] == 1
    assert erased not in fees.disk + app.disk
    assert fees.call("GET", f"/members/{erased}").status_code == 404
    assert erased not in real.call("GET", "campaign", f"/conversations?unit={unit}").text
