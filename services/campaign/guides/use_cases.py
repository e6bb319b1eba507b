from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page, page
from infra.database.queries import get_row
from infra.validation.query_strings import Paging
from services.campaign.guides.models import Guide
from services.campaign.guides.schemas import GuideRequest


def list_guides(session: Session, query: Paging) -> Page[Guide]:
    return page(session, select(Guide), (Guide.word,), query, ascending=True)


def replace_guide(session: Session, word: str, request: GuideRequest) -> Guide:
    guide = get_row(session, Guide, word, lock=True)
    for name, value in vars(request).items():
        setattr(guide, name, value)
    guide.changed_at = clock.now()
    return guide
