from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.pictures import PictureRequest, PictureResponse, delete_picture
from infra.service import Service, http, timer
from infra.service.pictures import MAX_PICTURE_BODY, serve_picture, upload_picture
from infra.transport.http import RawResponse
from services.campaign.activities.models import Activity
from services.campaign.activities.permissions import OrganisedActivity
from services.campaign.activities.pictures import retention
from services.campaign.activities.queries import get_public_activity

PICTURE_URL = "/activities/<uuid:activity_id>/picture"


class PictureEntrypoints(Service):
    @http(
        "PUT",
        PICTURE_URL,
        "campaign:activities",
        max_body=MAX_PICTURE_BODY,
        writes=False,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def set_activity_picture(
        self, activity: OrganisedActivity, body: PictureRequest
    ) -> PictureResponse:
        """Upload or replace the picture of a planned activity and the other dates of its series."""
        activity.check_planned()
        title = select(Activity.title).filter_by(id=activity.id)
        return upload_picture(self.database, activity.picture_owner, body, title)

    @http(
        "DELETE",
        PICTURE_URL,
        "campaign:activities",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def delete_activity_picture(
        self, session: Session, activity: OrganisedActivity
    ) -> PictureResponse:
        """Remove the picture of an activity and the other dates of its series, if there is one."""
        return delete_picture(session, activity.picture_owner)

    @http("GET", f"{PICTURE_URL}/<name>", None, logs_only_failures=True)
    def get_activity_picture_file(
        self, session: Session, activity_id: UUID, name: str
    ) -> RawResponse:
        """A public activity's picture as a JPEG."""
        return serve_picture(session, get_public_activity(session, activity_id).picture_owner, name)

    @timer(interval=3600, eager=True)
    def delete_expired_pictures(self) -> bool:
        with self.database.transaction() as session:
            retention.delete_expired_pictures(session)
        return False
