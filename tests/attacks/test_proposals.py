"""A chair, or somebody with the databases and logs, tries to find out who wrote a proposal."""

import sqlite3
from contextlib import closing
from pathlib import Path
from typing import Any

from infra.config import SERVICES
from tests.access.client import Member, ok
from tests.attacks.officers import BRANCH, Officers, send
from tests.conftest import System
from tests.support.process import eventually
from tests.support.secret_mail import texts_sent_to

TEXT = "Vi bör byta ordförande."
ANSWER = "Det avgör årsmötet."


def rows_naming(system: System, member_id: str) -> set[str]:
    """Return every row of every database that has the member's id."""
    rows = set()
    for service in SERVICES:
        file = Path(system.running[service].env["SAMTAL_HOME"]) / f"{service}.db"
        with closing(sqlite3.connect(file)) as database:
            rows |= {
                row
                for row in database.iterdump()
                if member_id.replace("-", "") in row.replace("-", "")
            }
    return rows


def test_proposal_and_its_mail_leave_no_trace_of_the_author(embedded: System) -> None:
    with closing(Officers(embedded)) as officers:
        chair = officers("chair")
        author = Member(embedded, BRANCH, source="import")
        ok(author.use_code())
        token = author.session()["token"]
        embedded.settle_mail()
        before = rows_naming(embedded, author.member_id)

        def as_chair(request: str, body: object = None) -> Any:
            return ok(send(embedded, chair.session()["token"], request, body))

        body = {"topic": "skola", "text": TEXT}
        ids = [ok(send(embedded, token, "campaign POST /me/proposals", body))["id"] for _ in "ab"]
        to_dos = as_chair(f"mail GET /week?unit={BRANCH}")["to_dos"]
        assert "handle_proposals" in [to_do["kind"] for to_do in to_dos]
        as_chair("campaign POST /proposals/answer", {"ids": ids, "text": ANSWER})
        eventually(lambda: "/me/say" in str(texts_sent_to(embedded, author.email)), "the mail")
        embedded.settle_mail()

        [mail] = [text for text in texts_sent_to(embedded, author.email) if "/me/say" in text]
        assert not [trace for trace in (TEXT, ANSWER, *ids, "#") if trace in mail]
        assert rows_naming(embedded, author.member_id) == before
        assert "/me/proposals" not in embedded.running["campaign"].log.read_text(encoding="utf-8")
        export = as_chair(f"membership GET /members/{author.member_id}/export")
        assert "proposal" not in str([export, as_chair("mail GET /messages")])
        own_export = ok(send(embedded, author.session()["token"], "membership GET /me/export"))
        assert [proposal["answer"] for proposal in own_export["campaign"]["proposals"]] == [
            ANSWER
        ] * 2


def test_answer_link_opens_no_proposals(embedded: System) -> None:
    author = Member(embedded, BRANCH)
    ok(author.use_code())
    body = {"topic": "skola", "text": TEXT}
    proposal_id = eventually(
        lambda: author.call("POST", "campaign", "/me/proposals", body).json().get("id"),
        "it is stored",
    )
    link = embedded.token("campaign:answer", subject=author.member_id)

    for request in ("GET /me/proposals", f"DELETE /me/proposals/{proposal_id}", "GET /proposals"):
        assert send(embedded, link, f"campaign {request}").status_code == 403
