"""Which unit is asked to look after a branch's waiting people."""

from datetime import timedelta

from infra.contracts.weeks import WeekRequest
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.vault import Vault
from services.membership.register.correspondence.weeks import count_people
from tests.membership.factories.changes import Changes
from tests.membership.factories.held_roles import create_role, role_request

WAITING_KINDS = {"call_members", "remind_of_fee", "end_lapses"}


def test_work_goes_up_only_to_the_first_unit_with_an_officer_for_it(
    any_database: Database, vault: Vault
) -> None:
    def passed_up(unit: str) -> dict[str, list[str]]:
        with any_database.read_only() as session:
            request = WeekRequest(unit=unit, skip_branch_work=True)
            people = count_people(session, load_tree(session), request)
        return {
            kind: people.passed_up[kind]
            for kind in WAITING_KINDS & people.items[0].waiting_people.keys()
        }

    def appoint(role: str, unit: str) -> None:
        create_role(any_database, role_request(member, role=role, unit=unit, started_on=today))

    today = clock.today()
    long_ago = today - timedelta(days=800)
    member = Changes(any_database, vault).join(unit="1280", joined_on=long_ago, paid_until=long_ago)
    assert passed_up("SE") == passed_up("skane") == {kind: ["1280"] for kind in WAITING_KINDS}
    appoint("treasurer", "1280")
    appoint("registrar", "skane")
    assert passed_up("skane").keys() == {"call_members", "end_lapses"}
    assert passed_up("SE").keys() == {"call_members"}
    appoint("chair", "1280")
    assert passed_up("SE") == passed_up("skane") == {}
