from datetime import date

from infra.database import Database
from infra.database.queries import get_row
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register.departure_undo import void_departure
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.new_memberships import join
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from services.membership.roles.held_roles import start_role
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import role_request
from tests.membership.factories.members import clear_published, join_request, published_events


def test_undoing_departure_does_not_affect_roles_of_earlier_membership(
    database: Database, vault: Vault
) -> None:
    with database.transaction() as session:
        tree = lock_tree(session)
        member_id = join(session, tree, join_request(joined_on=date(2024, 1, 1)), vault).value.id
        start_role(session, tree, role_request(member_id, started_on=date(2024, 9, 1)))
        end_membership(
            session,
            locked(session, Member, member_id),
            DepartureRequest(left_on=date(2024, 2, 1), reason="unpaid"),
        )
        rejoin = RejoinRequest(unit="1280", joined_on=date(2024, 8, 1), source="digital")
        rejoin_member(session, tree, locked(session, Member, member_id), rejoin)
        end_membership(
            session,
            locked(session, Member, member_id),
            DepartureRequest(left_on=date(2025, 1, 1), reason="unpaid"),
        )
        clear_published(session)

        member = get_row(session, Member, member_id)
        void_departure(session, tree, member, date(2025, 1, 1), lambda unit: None)

    assert {name for name, _ in published_events(database)} == {
        "membership_voided",
        "member_joined",
        "member_left",
    }
