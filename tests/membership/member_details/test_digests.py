"""Tests that replaying another caller's request cannot confirm guessed personal data."""

from uuid import uuid4

import pytest

from tests.membership.client import WRITING, Client, token_of
from tests.membership.factories.members import Row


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
            "/support-agreements",
            {"agreed_on": "2024-05-06", "until": "2024-12-31", "text": "Besök."},
            {"text": "Samtal."},
        ),
    ],
)
def test_only_original_sender_can_replay_request(
    membership: Client, path: str, body: Row, wrong: Row
) -> None:
    request = {"id": str(uuid4()), "unit": "1280", **body}
    scopes = f"{WRITING} membership:appoint"
    sender = token_of("anna", "SE", scopes)
    other = token_of("bo", scopes=scopes)
    assert membership.post(path, request, token=sender)[0] == 201

    again = membership.post(path, request, token=sender)
    right_guess = membership.post(path, request, token=other)
    wrong_guess = membership.post(path, {**request, **wrong}, token=other)

    assert again[0] == 200
    assert right_guess == wrong_guess
    assert right_guess[0] == 409


def test_member_name_cannot_be_guessed_through_batch_registration(membership: Client) -> None:
    known = {"unit": "1280", "joined_on": "2024-05-06", "source": "digital"}
    request = {**known, "id": str(uuid4()), "name": "Åsa Öberg"}
    assert membership.post("/members", request, token=token_of("anna", "SE"))[0] == 201
    guesses = [{**request, "name": name} for name in ("Anna Ek", "Åsa Öberg", "Bo Ek")]

    status, answer = membership.post("/members/batch", {"items": guesses}, token=token_of("bo"))

    assert status == 200
    assert len({str(result["errors"]) for result in answer["results"]}) == 1
    assert membership.get(f"/members/{request['id']}")["status"] == "member"
