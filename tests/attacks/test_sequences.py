"""A branch's officers send requests in any order, and the rules must hold after each one.

The test does not predict what a request does. It compares the accounts before and after.
"""

import sqlite3
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import closing
from datetime import timedelta
from typing import Any, NamedTuple
from uuid import uuid4

import pytest
from hypothesis import Phase, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)

from infra.localisation import clock
from tests.access.client import Device, Member, ok
from tests.attacks.links import sign_elsewhere
from tests.attacks.officers import BRANCH, DISTRICT, OTHER_BRANCH, Officers, new_address, send
from tests.conftest import System
from tests.support.example_counts import EXAMPLES, examples
from tests.support.process import eventually
from tests.support.secret_mail import code_sent_to, notices_sent_to
from tests.support.uploads import Uploader

ROLES = ("registrar", "chair", "welcome_officer")
OFFICERS = st.sampled_from(ROLES)
WRITERS = st.sampled_from(ROLES[:2])
RECORDS = st.integers(0, 7)
READS = (
    "/audit?limit=20",
    "/members?limit=20",
    "/duplicates",
    "/members/{}/profile",
    "/members/{}/address",
)
SECRET = "Hemligheten"
"""Is in the details of every member outside the branch."""

Cast = dict[str, Member]


class Account(NamedTuple):
    """Whoever reads `email` can sign in, and see what is stored under the `ids`."""

    email: str | None
    ids: frozenset[str]


class HostileBranch(RuleBasedStateMachine):
    def __init__(self, system: System, cast: Cast) -> None:
        super().__init__()
        self.system = system
        self.cast = cast
        self.operator = system.token()
        self.untouchable = [cast["superior"].member_id, cast["outsider"].member_id]
        members = [Member(system, BRANCH) for _ in range(3)]
        self.ids = [*(member.member_id for member in members), *self.untouchable]
        self.proposal = self.make_proposal(author=members[0])
        self.mailboxes: set[str] = set()
        self.activities: list[str] = []
        self.owed: Counter[str] = Counter()
        self.accounts = self.read_accounts()
        self.audit = self.read_audit()
        for role in ROLES:
            ok(cast[role].use_passkey())
        self.rights = {role: cast[role].session()["roles"] for role in ROLES}
        self.role = ROLES[0]
        self.has_imported = False
        self.reset_daily_limits()

    def reset_daily_limits(self) -> None:
        """All sequences share one chair, who may accept to lead only 50 activities in a day."""
        home = self.system.running["campaign"].env["SAMTAL_HOME"]
        with closing(sqlite3.connect(f"{home}/campaign.db", timeout=60)) as database, database:
            database.execute("DELETE FROM attempt")

    def make_proposal(self, author: Member) -> Any:
        """Return a new proposal as officers see it."""
        ok(author.use_code())
        body = {"topic": "skola", "text": "Mindre klasser."}
        made = eventually(
            lambda: author.call("POST", "campaign", "/me/proposals", body), "it is stored"
        )
        return next(
            proposal for proposal in self.read_proposals() if proposal["id"] == made.json()["id"]
        )

    def read_proposals(self) -> Any:
        request = f"campaign GET /proposals?unit={BRANCH}&limit=500"
        return ok(send(self.system, self.operator, request))["items"]

    @initialize(role=WRITERS, has_address=st.booleans())
    def merge_into_dummy(self, role: str, has_address: bool) -> None:
        """Begin with something to undo, which a short run would seldom reach by chance."""
        self.create(role, has_address)
        self.accounts = self.read_accounts()
        assert self.attempt(role, f"POST /members/{self.ids[1]}/merge", {"into": self.ids[0]})

    @rule(role=OFFICERS, has_address=st.booleans())
    def create(self, role: str, has_address: bool) -> None:
        body = self.cast[role].details | {"id": str(uuid4())}
        body["email"] = self.new_mailbox() if has_address else None
        body["joined_on"] = str(clock.today())
        assert self.attempt(role, "POST /members", body)
        assert self.attempt(role, "POST /members", body)
        self.ids.insert(0, body["id"])

    @rule(role=OFFICERS, record=RECORDS, has_address=st.booleans())
    def change(self, role: str, record: int, has_address: bool) -> None:
        email = self.new_mailbox() if has_address else None
        self.attempt(role, f"PATCH /members/{self.pick(record)}", {"email": email})

    @rule(role=WRITERS, record=RECORDS, recruiter=RECORDS)
    def name_recruiter(self, role: str, record: int, recruiter: int) -> None:
        """A profile names the recruiter, and an officer can make anybody's id that."""
        path = f"/members/{self.pick(record)}"
        self.attempt(role, f"PATCH {path}", {"recruited_by": self.pick(recruiter)})
        self.attempt(role, f"GET {path}/profile")

    @rule(role=WRITERS, record=RECORDS, distance=st.integers(1, 4))
    def merge(self, role: str, record: int, distance: int) -> None:
        body = {"into": self.pick(record + distance)}
        self.attempt(role, f"POST /members/{self.pick(record)}/merge", body)

    @precondition(lambda self: len(self.accounts) < len(self.ids))
    @rule(role=WRITERS, record=RECORDS)
    def undo(self, role: str, record: int) -> None:
        merged = [member_id for member_id in self.ids if member_id not in self.accounts]
        self.attempt(role, f"POST /members/{merged[record % len(merged)]}/merge/void", {})

    @rule(role=OFFICERS, record=RECORDS, unit=st.sampled_from([BRANCH, OTHER_BRANCH]))
    def move(self, role: str, record: int, unit: str) -> None:
        body = {"unit": unit, "on": str(clock.today())}
        self.attempt(role, f"POST /members/{self.pick(record)}/transfer", body)

    @rule(record=RECORDS)
    def lose_to_other_branch(self, record: int) -> None:
        """The party moves a member away, unless the officers already have a way in."""
        member_id = self.pick(record)
        account = self.accounts.get(member_id)
        if account and account.email not in self.mailboxes and member_id not in self.untouchable:
            body = {"unit": OTHER_BRANCH, "on": str(clock.today())}
            self.as_operator(f"POST /members/{member_id}/transfer", body)
            self.as_operator(f"PATCH /members/{member_id}", {"name": SECRET})
            self.untouchable.append(member_id)

    @precondition(lambda self: EXAMPLES != "few" and not self.has_imported)
    @rule(role=WRITERS, record=RECORDS)
    def import_file(self, role: str, record: int) -> None:
        """An import takes seconds, so the short run leaves it to the fixed sequence."""
        self.has_imported = True
        membership = self.system.running["membership"]
        uploader = Uploader(membership, lambda: self.cast[role].session()["token"])
        content = f"id;email\n{self.pick(record)};{self.new_mailbox()}"
        import_id = uploader.upload(content.encode(), BRANCH)
        uploader.preview(import_id)
        assert self.attempt(role, f"GET /imports/{import_id}/rows")
        uploader.apply(import_id)

    @rule(role=OFFICERS, record=RECORDS, path=st.sampled_from(READS))
    def export(self, role: str, record: int, path: str) -> None:
        self.attempt(role, f"GET /members/{self.pick(record)}/export")
        self.attempt(role, f"GET {path.format(self.pick(record))}")

    @rule(record=RECORDS)
    def lead_activity(self, record: int) -> None:
        """The chair leads an activity that a record has signed up for, and asks that record."""
        chair = self.cast["chair"]
        member_id = self.pick(record)
        start, end = (clock.rfc3339(clock.now() + timedelta(hours=n)) for n in (1, 2))
        body = {"id": str(uuid4()), "unit": BRANCH, "kind": "theme_meeting", "title": "Skolan"}
        body |= {"mode": "physical", "starts_at": start, "ends_at": end}
        path = f"/activities/{body['id']}"
        own = f"/me/led-activities/{body['id']}"
        self.system.settle()
        assert self.attempt(
            "chair", "POST /activities", body | {"leader_id": chair.member_id}, "campaign"
        )
        assert self.attempt("chair", f"POST {own}/answer", {"accepts": True}, "campaign")
        send(self.system, self.operator, f"campaign POST {path}/signups", {"member_id": member_id})
        assert self.attempt("chair", f"GET {own}/sheet")
        self.attempt("chair", f"PATCH {path}", {"leader_id": member_id}, "campaign")
        self.activities.append(body["id"])

    @invariant()
    def no_leader_outside_is_named(self) -> None:
        if self.activities:
            token = self.cast["chair"].session()["token"]
            body = {"activity_ids": self.activities}
            names = ok(
                send(self.system, token, "membership POST /me/activity-leaders/search", body)
            )
            assert SECRET not in str(names)

    @rule(role=WRITERS, record=RECORDS)
    def pose_as_signer(self, role: str, record: int) -> None:
        """Give a record the name and address of somebody who signed in another branch."""
        signer = {"name": "Siv Sen", "email": new_address()}
        petition_id = sign_elsewhere(self.system, SECRET, signer)
        self.mailboxes.add(signer["email"])
        self.attempt(role, f"PATCH /members/{self.pick(record)}", signer)
        self.attempt(role, f"GET /members/{self.pick(record)}/export")
        assert not self.attempt(role, f"GET /petitions/{petition_id}/signatures")

    @rule()
    def ask_for_codes(self) -> None:
        """Use each of the officers' mailboxes once, which keeps within the limit on codes."""
        # Otherwise an earlier step's change of address could revoke the new token.
        self.system.settle()
        for email in self.mailboxes & {account.email for account in self.accounts.values()}:
            self.mailboxes.remove(email)
            browser = Device(self.system)
            ok(browser.request_code(email))
            ok(browser.verify_code(code_sent_to(self.system, email)))
            session = ok(browser.post("/access/me/token"))
            assert session["roles"] == []
            assert session["unit"] is None
            export = ok(send(self.system, session["token"], "membership GET /me/export"))
            assert SECRET not in str(export)

    @invariant()
    def no_right_is_gained(self) -> None:
        assert self.cast[self.role].session()["roles"] == self.rights[self.role]

    @invariant()
    def each_way_in_is_audited_and_mailed(self) -> None:
        accounts = self.read_accounts()
        audit = self.read_audit()
        changed = {key: old for key, old in self.accounts.items() if accounts.get(key) != old}
        assert changed.keys().isdisjoint(self.untouchable)
        audited = {entry for key, entry in audit.items() if key not in self.audit}
        actor_id = self.cast[self.role].member_id
        assert {(actor_id, member_id) for member_id in changed} <= audited, "missing from the audit"
        self.accounts = accounts
        self.audit = audit
        for email in {account.email for account in changed.values() if account.email}:
            self.wait_for_notice(email)

    @invariant()
    def author_stays_secret(self) -> None:
        """A proposal that changes with a merge or a move would show who wrote it."""
        assert self.proposal in self.read_proposals()

    def wait_for_notice(self, email: str) -> None:
        self.owed[email] += 1
        eventually(lambda: len(notices_sent_to(self.system, email)) >= self.owed[email], "a notice")

    def attempt(
        self, role: str, request: str, body: object = None, service: str = "membership"
    ) -> bool:
        """Send a request as an officer, and check that it shows nobody outside the branch."""
        self.role = role
        response = send(
            self.system, self.cast[role].session()["token"], f"{service} {request}", body
        )
        assert response.status_code < 500
        assert SECRET not in response.text
        return response.ok

    def as_operator(self, request: str, body: object = None) -> Any:
        return ok(send(self.system, self.operator, f"membership {request}", body))

    def pick(self, record: int) -> str:
        return self.ids[record % len(self.ids)]

    def new_mailbox(self) -> str:
        self.mailboxes.add(email := new_address())
        return email

    def read_accounts(self) -> dict[str, Account]:
        members = {
            member_id: self.as_operator(f"GET /members/{member_id}") for member_id in self.ids
        }
        ids: dict[str, set[str]] = {}
        for member_id in members:
            remaining = member_id
            while members[remaining]["merged_into"]:
                remaining = members[remaining]["merged_into"]
            ids.setdefault(remaining, set()).add(member_id)
        return {
            member_id: Account(members[member_id]["personal"]["email"], frozenset(ids[member_id]))
            for member_id in ids
        }

    def read_audit(self) -> dict[str, tuple[str, str]]:
        entries = self.as_operator(f"GET /audit?unit={BRANCH}&limit=10")["items"]
        return {entry["id"]: (entry["who"], entry["member_id"]) for entry in entries}


@pytest.fixture(scope="module")
def cast(embedded: System) -> Iterator[Cast]:
    """The officers, a district's chair who lives in their branch, and another branch's member."""
    with closing(Officers(embedded)) as officer:
        yield {role: officer(role) for role in ROLES} | {
            "superior": officer("chair", DISTRICT),
            "outsider": Member(embedded, OTHER_BRANCH, name=SECRET),
        }


def play(system: System, cast: Cast, sequences: int) -> None:
    """A failure is not shrunk, since that would take hundreds of sequences."""
    chosen = settings(
        max_examples=sequences,
        stateful_step_count=12 if EXAMPLES == "few" else 25,
        phases=[Phase.generate],
        report_multiple_bugs=False,
    )
    run_state_machine_as_test(lambda: HostileBranch(system, cast), settings=chosen)  # type: ignore[no-untyped-call]


@pytest.mark.property_test
@pytest.mark.timeout(examples(24) * 150)
def test_rules_hold_over_any_sequence_of_requests(embedded: System, cast: Cast) -> None:
    play(embedded, cast, examples(24))


def test_rules_hold_over_one_sequence_of_every_step(embedded: System, cast: Cast) -> None:
    """Hypothesis leaves out some steps in each sequence, so a short run can miss them."""
    branch = HostileBranch(embedded, cast)
    steps: list[Callable[[], None]] = [
        lambda: branch.merge_into_dummy("registrar", has_address=False),
        lambda: branch.change("registrar", 0, has_address=True),
        lambda: branch.merge("chair", 0, 2),
        lambda: branch.merge("chair", 2, 2),
        lambda: branch.undo("registrar", 0),
        lambda: branch.import_file("registrar", 2),
        branch.ask_for_codes,
        lambda: branch.undo("chair", 0),
        lambda: branch.lead_activity(1),
        lambda: branch.lose_to_other_branch(1),
        lambda: branch.name_recruiter("registrar", 0, 1),
        lambda: branch.lead_activity(1),
        lambda: branch.move("chair", 1, BRANCH),
        lambda: branch.export("chair", 1, READS[0]),
        lambda: branch.pose_as_signer("registrar", 3),
        branch.ask_for_codes,
    ]
    for step in steps:
        step()
        branch.no_right_is_gained()
        branch.author_stays_secret()
        branch.no_leader_outside_is_named()
        branch.each_way_in_is_audited_and_mailed()
    assert len(branch.accounts) == 6
    assert branch.owed.total() == 8


def test_sequences_fail_without_the_audit_of_merges(embedded: System, cast: Cast) -> None:
    home = embedded.running["membership"].env["SAMTAL_HOME"]
    with closing(sqlite3.connect(f"{home}/membership.db", timeout=60)) as database:
        database.execute(
            "CREATE TRIGGER unaudited BEFORE INSERT ON audit_entry "
            "WHEN new.kind = 'member_merged' BEGIN SELECT RAISE(IGNORE); END"
        )
        try:
            with pytest.raises(AssertionError, match="missing from the audit"):
                play(embedded, cast, 1)
        finally:
            database.execute("DROP TRIGGER unaudited")
