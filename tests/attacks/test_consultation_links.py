"""A consultation link only allows reading and answering that one consultation."""

from tests.attacks.links import token_of_a_link
from tests.contract.api import Api
from tests.contract.seeded_data import SeededData


def test_consultation_link_token_is_refused_on_other_routes(seeded: SeededData, api: Api) -> None:
    member_id = seeded.membership.known_member()
    consultation_id = seeded.campaign.consultation()
    token = token_of_a_link(seeded, consultation_id, member_id)
    for op in api.operations:
        if op.scope is not None:
            # The generated path refers to a different consultation than the link does.
            path, body = seeded.unsent(op)
            assert api.send(op, path, body, seeded.query(op), token).status_code == 403, str(op)

    own = {"consultation_id": consultation_id}
    reads = [op for op in api.operations if op.method == "GET" and set(op.in_path) == set(own)]
    allowed = [op.path for op in reads if api.send(op, own, query=seeded.query(op), token=token).ok]
    assert allowed == ["/consultations/{consultation_id}/question"]
    answers = api.operation("campaign POST /consultations/{consultation_id}/answers")
    body = {"option": 0}
    assert api.send(answers, own, body, token=token).status_code == 201
