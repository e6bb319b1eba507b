"""The routes for starting, showing and closing petitions, and for reviewing their signatures.

A route whose scope is None is public. The routes for signers are in `signing/entrypoints.py`.
"""

from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Created
from infra.database.paging import Page, page
from infra.database.queries import get_row, subtree_condition
from infra.domain.pictures import PictureRequest, PictureResponse, delete_picture
from infra.domain.takedowns import CHAIR_SCOPE, TakedownRequest
from infra.programme.tree import Tree
from infra.service import http, timer
from infra.service.pictures import MAX_PICTURE_BODY, serve_picture, upload_picture
from infra.transport.http import RawResponse
from infra.validation.query_strings import Paging, UnitPageQuery
from infra.validation.schema import EmptyRequest
from services.membership.dependencies import EntrypointsBase, LockedTree
from services.membership.joining.petitions import descriptions, schemas, signers, use_cases
from services.membership.joining.petitions.descriptions import describe_petition
from services.membership.joining.petitions.models import Petition, Signature
from services.membership.joining.petitions.schemas import PetitionResponse
from services.membership.member_details.audit_log import record
from services.membership.member_details.permissions import NAMES_SCOPE, RequiredPurpose
from services.membership.member_details.queries import get_own_member
from services.membership.member_details.vault import Vault

ORGANISE = "membership:organise"

UPDATES_URL = "/petitions/<uuid:petition_id>/updates"


class PetitionEntrypoints(EntrypointsBase):
    @http("POST", "/petitions", ORGANISE, needs_recent_passkey=False)
    def create_petition(
        self, session: Session, tree: LockedTree, body: schemas.PetitionRequest
    ) -> Created[PetitionResponse]:
        """Start a petition. Its public page opens at once, for at most a year."""
        created = use_cases.create_petition(session, tree, body)
        return Created(describe_petition(session, tree, created.value), is_new=created.is_new)

    @http("GET", "/petitions", ORGANISE)
    def list_petitions(
        self, session: Session, tree: Tree, query: UnitPageQuery
    ) -> Page[PetitionResponse]:
        """List the petitions of a unit and its descendants, by closing date, latest first."""
        in_subtree = select(Petition).where(subtree_condition(Petition.unit, tree, query.unit))
        petitions = page(session, in_subtree, (Petition.last_day, Petition.id), query)
        return Page(descriptions.describe_petitions(session, tree, petitions.items), petitions.next)

    @http("GET", "/petitions/<uuid:petition_id>", None, handler_authorises=("petition_id",))
    def get_petition(self, session: Session, tree: Tree, petition_id: UUID) -> PetitionResponse:
        """Get a petition and its number of signatures, without the signers' names."""
        return describe_petition(session, tree, get_row(session, Petition, petition_id))

    @http("GET", "/me/petitions", "me")
    def list_my_petitions(self, session: Session, tree: Tree) -> schemas.OpenPetitions:
        """List the open petitions of the member's unit and the units above it, newest first."""
        unit = get_own_member(session).unit
        return schemas.OpenPetitions(items=descriptions.list_open_above(session, tree, unit))

    @http("PATCH", "/petitions/<uuid:petition_id>", ORGANISE, needs_recent_passkey=False)
    def change_petition(
        self, session: Session, tree: LockedTree, petition: Petition, body: schemas.PetitionPatch
    ) -> PetitionResponse:
        """Change a petition.

        The wording is fixed once somebody has signed. On a closed petition, only `paper` (the
        number of signatures collected on paper) can be changed.
        """
        use_cases.change_petition(session, tree, petition, body)
        return describe_petition(session, tree, petition)

    @http("POST", "/petitions/<uuid:petition_id>/close", ORGANISE, needs_recent_passkey=False)
    def close_petition(
        self, session: Session, tree: LockedTree, petition: Petition, body: EmptyRequest
    ) -> PetitionResponse:
        """Close a petition before its last day has passed. This is final."""
        use_cases.close_petition(petition)
        return describe_petition(session, tree, petition)

    @http("POST", "/petitions/<uuid:petition_id>/outcome", ORGANISE, needs_recent_passkey=False)
    def write_petition_outcome(
        self, session: Session, tree: LockedTree, petition: Petition, body: schemas.OutcomeRequest
    ) -> PetitionResponse:
        """Publish a closed petition's outcome and mail it to the signers. It cannot be changed."""
        use_cases.write_outcome(session, tree, petition, body.outcome)
        return describe_petition(session, tree, petition)

    @http("POST", UPDATES_URL, ORGANISE, needs_recent_passkey=False)
    def write_petition_update(
        self,
        session: Session,
        tree: LockedTree,
        petition: Petition,
        body: schemas.PetitionUpdateRequest,
    ) -> PetitionResponse:
        """Publish a dated update on a petition's page."""
        use_cases.write_update(petition, body.id, body.text)
        return describe_petition(session, tree, petition)

    @http(
        "DELETE",
        f"{UPDATES_URL}/<uuid:update_id>",
        ORGANISE,
        handler_authorises=("update_id",),
        needs_recent_passkey=False,
    )
    def delete_petition_update(
        self, session: Session, tree: LockedTree, petition: Petition, update_id: UUID
    ) -> PetitionResponse:
        """Remove an update from a petition's page."""
        use_cases.delete_update(petition, update_id)
        return describe_petition(session, tree, petition)

    @http("POST", "/petitions/<uuid:petition_id>/take-down", CHAIR_SCOPE)
    def take_down_petition(
        self, session: Session, tree: LockedTree, petition: Petition, body: TakedownRequest
    ) -> PetitionResponse:
        """Replace a petition's texts with "Removed", for good. The signatures are kept.

        `part` is `outcome`, an update's id, or `all`, which also closes it and deletes its picture.
        """
        use_cases.take_down_petition(session, petition, body.part)
        return describe_petition(session, tree, petition)

    @http(
        "PUT",
        "/petitions/<uuid:petition_id>/picture",
        ORGANISE,
        max_body=MAX_PICTURE_BODY,
        writes=False,
        needs_recent_passkey=False,
    )
    def set_petition_picture(
        self, tree: Tree, petition: Petition, body: PictureRequest
    ) -> PictureResponse:
        """Upload or replace the picture of an open petition."""
        petition.check_open(tree)
        # Converting the image is slow, so the route holds no lock (`writes=False`), and the
        # petition could be taken down meanwhile. `upload_picture` notices that from the title.
        title_query = select(Petition.title).filter_by(id=petition.id)
        return upload_picture(self.database, petition.picture_owner, body, title_query)

    @http("DELETE", "/petitions/<uuid:petition_id>/picture", ORGANISE, needs_recent_passkey=False)
    def delete_petition_picture(self, session: Session, petition: Petition) -> PictureResponse:
        """Remove a petition's picture, if it has one."""
        return delete_picture(session, petition.picture_owner)

    @http("GET", "/petitions/<uuid:petition_id>/picture/<name>", None, logs_only_failures=True)
    def get_petition_picture_file(
        self, session: Session, petition_id: UUID, name: str
    ) -> RawResponse:
        """A petition's picture as a JPEG."""
        return serve_picture(session, get_row(session, Petition, petition_id).picture_owner, name)

    @http("GET", "/petitions/<uuid:petition_id>/signatures", ORGANISE)
    def list_signatures(
        self,
        session: Session,
        vault: Vault,
        petition: Petition,
        query: Paging,
        headers: RequiredPurpose,
    ) -> Page[schemas.ListedSignature]:
        """List the signers' names, oldest first. This also needs the scope `membership:names`."""
        view = self.member_view(session, headers.purpose, NAMES_SCOPE)
        signatures = signers.list_signers(session, vault, petition, query)
        view.log([signature.id for signature in signatures.items], "list")
        return signatures

    @http(
        "DELETE",
        "/signatures/<uuid:signature_id>",
        ORGANISE,
        handler_authorises=("signature_id",),
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def remove_signature(self, session: Session, signature_id: UUID) -> EmptyRequest:
        """Delete a signature that is fake, or at the signer's request. This is audit-logged."""
        signature = get_row(session, Signature, signature_id)
        # This also checks that the caller has access to the petition's unit.
        petition = self.get_reachable(session, Petition, signature.petition_id)
        signers.withdraw_signature(session, signature)
        # The id None gives one entry in the audit log that names nobody.
        record(session, "signature_removed", petition.unit, member_ids=[None])
        return EmptyRequest()

    @timer(interval=600, eager=True)
    def delete_expired_signatures(self) -> bool:
        with self.database.transaction() as session:
            return signers.delete_expired_signatures(session)
