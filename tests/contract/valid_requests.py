"""Sends a request that a route should accept."""

from tests.attacks.rights import is_party_wide
from tests.contract.api import Operation
from tests.contract.client import Answer
from tests.contract.seeded_data import SeededData, example_of


def ask(seeded: SeededData, op: Operation) -> Answer:
    """Send a valid request with the least privileged token that should be accepted."""
    if str(op) == "access GET /health":
        seeded.access.report_all_well()
    body = None if op.body is None else seeded.body(op)
    unit = "SE" if is_party_wide(op) else "skane"
    scopes = f"{op.scope} {example_of(op).extra_scope}"
    # If the token is None, `send` uses the token of the consultation's respondent.
    token = (
        None if op.scope in (None, "campaign:answer") else seeded.api.token_for(op, scopes, unit)
    )
    return seeded.api.send(op, seeded.path_values(op), body, seeded.query(op), token)
