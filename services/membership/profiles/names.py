"""Finds the names of people whom other services know only by id."""

from collections.abc import Set
from uuid import UUID

from sqlalchemy import select

from services.membership.checks import Reaches
from services.membership.members.member_view import MemberView
from services.membership.personal_data.vault import Vault
from services.membership.profiles.schemas import NamedPerson, NamesRequest, NamesResponse
from services.membership.prospects.models import DELETED, WITHDRAWN, Prospect
from services.membership.prospects.queries import decrypt_prospect


def read_names(
    view: MemberView, vault: Vault, reaches: Reaches, request: NamesRequest, seated: Set[UUID]
) -> NamesResponse:
    """Return the names that the caller may see, and log each reading.

    A prospect who has joined has the member's name. The `seated` members may be in any unit.
    """
    query = select(Prospect).where(
        Prospect.id.in_(request.prospects), Prospect.status.not_in((DELETED, WITHDRAWN))
    )
    prospects = [each for each in view.session.scalars(query) if reaches(each.unit)]
    names: dict[UUID, object] = {
        each.id: decrypt_prospect(vault, each)["name"] for each in prospects if not each.member_id
    }
    view.log(list(names), "list")
    member_ids = {each: each for each in request.members}
    member_ids |= {each.id: each.member_id for each in prospects if each.member_id}
    members = {
        **view.names(set(member_ids.values()) - seated, reaches),
        **view.names(seated, lambda _: True),
    }
    names |= {key: members[member_id] for key, member_id in member_ids.items()}
    people = [NamedPerson(id=id_, name=n) for id_, n in names.items() if isinstance(n, str)]
    return NamesResponse(items=sorted(people, key=lambda person: person.id))
