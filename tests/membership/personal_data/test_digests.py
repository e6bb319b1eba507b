"""Tests that request digests are stable across releases, so that replays still match.

A digest only matches for the sender of the original request.
"""

from dataclasses import dataclass
from typing import Any
from uuid import uuid4

import pytest

from infra.database import Database
from infra.database.idempotent_create import ID_IN_USE
from infra.errors import Conflict
from infra.validation.schema import load
from services.membership.checks import reaches_all
from services.membership.follow_ups.schemas import FollowUpRequest
from services.membership.follow_ups.use_cases import create_follow_up
from services.membership.lifecycle.joins import join
from services.membership.members.schemas import MemberRequest
from services.membership.personal_data.vault import Vault
from services.membership.prospects.schemas import ProspectRequest
from services.membership.prospects.use_cases import register_prospect
from services.membership.units.use_cases import lock_tree
from tests.membership.requests import get, post, token_of
from tests.membership.sample_members import Row
from tests.process import Running

PERSON: dict[str, Any] = {
    "unit": "1280",
    "name": "Åsa Öberg",
    "email": "asa@example.se",
    "phone": "070-123 45 67",
    "interests": ["skola"],
    "union": {
        "organisation": "Kommunal",
        "official": True,
        "consent_at": "2024-05-06T12:00:00+02:00",
    },
}


def test_join_digest_is_stable(database: Database, vault: Vault) -> None:
    body = {
        "joined_on": "2024-05-06",
        "source": "digital",
        "recruited_by": "m-7",
        "personal_number": "19800102-1230",
        "birth_date": "1980-01-02",
        "competences": ["ekonomi"],
        "affiliations": ["ssu"],
        "paid_until": "2024-12-31",
    }
    with database.transaction() as session:
        request = load(MemberRequest, PERSON | body)
        member, _ = join(session, lock_tree(session), request, vault)

    assert str(member.id) == "baac4e5d-f8c9-40e8-b37e-a54c30f197a3"
    assert (member.digest or b"").hex() == (
        "98a490ecbda7cd6374097fd816e61ab9515f5e28b014872b680ed5bbb6dd75ae"
    )


@dataclass(frozen=True, kw_only=True)
class NextMemberRequest(MemberRequest):
    """A join request from a future release that has one extra field."""

    language: str | None


def test_new_join_field_changes_digest_only_when_set(database: Database, vault: Vault) -> None:
    body = {"id": str(uuid4()), "joined_on": "2024-05-06", "source": "digital"}
    request = load(MemberRequest, PERSON | body)
    with database.transaction() as session:
        tree = lock_tree(session)
        join(session, tree, request, vault)

        _, is_new = join(session, tree, NextMemberRequest(**vars(request), language=None), vault)
        assert not is_new
        with pytest.raises(Conflict, match=ID_IN_USE):
            join(session, tree, NextMemberRequest(**vars(request), language="fi"), vault)


def test_prospect_digest_is_stable(database: Database, vault: Vault) -> None:
    body = {
        "consent_at": "2024-03-01T12:00:00Z",
        "source": "conversation",
        "conversation_id": "00000000-0000-4000-8000-000000000002",
        "birth_year": {"year": 1980, "consent_at": "2024-03-01T12:00:00Z"},
    }
    with database.transaction() as session:
        request = load(ProspectRequest, PERSON | body)
        prospect, _ = register_prospect(session, lock_tree(session), request, vault)

    assert (prospect.digest or b"").hex() == (
        "b5a24954028c79b0249e1d30a7655fa72a9a0b57330825473a9efe5aca545108"
    )


def test_follow_up_digest_is_stable(database: Database, vault: Vault) -> None:
    body = {
        "unit": "1280",
        "agreed_on": "2024-05-06",
        "until": "2024-12-31",
        "text": "Två besök.",
    }
    with database.transaction() as session:
        request = load(FollowUpRequest, body)
        follow_up, _ = create_follow_up(session, lock_tree(session), request, vault, reaches_all)

    assert follow_up.digest.hex() == (
        "fc7bea42e78891dd3901b40622b529a7a770621e11b80693e0372c5e532975c0"
    )


@pytest.mark.parametrize(
    ("path", "body", "wrong"),
    [
        (
            "/members",
            {"joined_on": "2024-05-06", "source": "digital", "name": "Åsa"},
            {"name": "Bo"},
        ),
        (
            "/prospects",
            {"consent_at": "2024-03-01T12:00:00Z", "source": "digital", "phone": "070-123 45 67"},
            {"phone": "070-123 45 68"},
        ),
        (
            "/follow-ups",
            {"agreed_on": "2024-05-06", "until": "2024-12-31", "text": "Besök."},
            {"text": "Samtal."},
        ),
    ],
)
def test_replay_matches_only_for_original_sender(
    membership: Running, path: str, body: Row, wrong: Row
) -> None:
    request = {"id": str(uuid4()), "unit": "1280", **body}
    sender, other = token_of("anna", "SE"), token_of("bo")
    assert post(membership, path, request, token=sender)[0] == 201

    again = post(membership, path, request, token=sender)
    right_guess = post(membership, path, request, token=other)
    wrong_guess = post(membership, path, {**request, **wrong}, token=other)

    assert again[0] == 200
    assert right_guess == wrong_guess
    assert right_guess[0] == 409


def test_batch_of_guesses_does_not_reveal_member_name(membership: Running) -> None:
    known = {"unit": "1280", "joined_on": "2024-05-06", "source": "digital"}
    request = {**known, "id": str(uuid4()), "name": "Åsa Öberg"}
    assert post(membership, "/members", request, token=token_of("anna", "SE"))[0] == 201
    guesses = [{**request, "name": name} for name in ("Anna Ek", "Åsa Öberg", "Bo Ek")]

    status, answer = post(membership, "/members/batch", {"items": guesses}, token=token_of("bo"))

    assert status == 200
    assert len({str(result["errors"]) for result in answer["results"]}) == 1
    assert get(membership, f"/members/{request['id']}")["status"] == "member"
