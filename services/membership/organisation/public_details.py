"""Collects what this service contributes to a public page."""

from sqlalchemy.orm import Session

from infra.contracts.public_pages import (
    PublicDetails,
    PublicDetailsRequest,
    PublicPetition,
    PublicUpdate,
)
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.membership.joining.applications.settings import get_rule
from services.membership.joining.petitions.descriptions import describe_petition
from services.membership.joining.petitions.models import Petition
from services.membership.joining.petitions.schemas import PetitionResponse
from services.membership.joining.public_pages import describe_page
from services.membership.member_details.privacy_notice import current_version
from services.membership.member_details.vault import Vault
from services.membership.organisation.contact_addresses import find_contact_address


def collect_details(
    session: Session, tree: Tree, vault: Vault, request: PublicDetailsRequest
) -> PublicDetails:
    """Return a unit's public details and petitions, or one petition with its unit's details.

    For an unknown petition, the result has no petitions. `leaders` is left to the caller.
    """
    petition = request.petition_id and session.get(Petition, request.petition_id)
    if request.petition_id and not petition:
        return PublicDetails()
    unit = tree.check_known(petition.unit if petition else request.unit)
    page = describe_page(session, tree, unit.code) if unit.open else None
    petitions = page.petitions if page else []
    if petition:
        petitions = [describe_petition(session, tree, petition)]
    rule = get_rule(session)
    return PublicDetails(
        contact_email=find_contact_address(session, tree, vault, unit.code).email,
        members=page.members if page else None,
        picture=page.picture if page else None,
        fee_text=rule.fee_text,
        payment_url=rule.payment_url,
        notice_version=current_version(session),
        petitions=[_as_public(listed_petition) for listed_petition in petitions],
    )


def _as_public(petition: PetitionResponse) -> PublicPetition:
    updates = [from_attributes(PublicUpdate, update) for update in petition.updates]
    count = petition.online + petition.paper
    return from_attributes(PublicPetition, petition, count=count, updates=updates)
