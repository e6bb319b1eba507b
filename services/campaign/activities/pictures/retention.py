from sqlalchemy import delete, func, select
from sqlalchemy.orm import Session

from infra.domain.pictures import Picture
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.campaign.activities.models import Activity


def delete_expired_pictures(session: Session) -> None:
    """Delete the pictures of activities and series whose last date was long ago."""
    recent = select(func.coalesce(Activity.series_id, Activity.id)).where(
        Activity.held_on >= clock.today() - RETENTION.pictures
    )
    session.execute(delete(Picture).where(Picture.id.not_in(recent)))
