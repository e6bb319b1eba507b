"""The mailbox holds personal data and answer links. The demo's tests read it."""

from tests.conftest import System


def test_mailbox_is_not_found_outside_the_demo(embedded: System) -> None:
    response = embedded.call("GET", "mail", "/mailbox")
    assert (response.status_code, response.json()["detail"]) == (
        404,
        "Only the demo shows its mailbox, on the computer that plays it.",
    )
