from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base
from services.campaign.activities.events import MAX_KIND_LENGTH


class ActivityKind(Base):
    __tablename__ = "activity_kind"

    word: Mapped[str] = mapped_column(String(MAX_KIND_LENGTH), primary_key=True)
    label: Mapped[str] = mapped_column(String(100))
