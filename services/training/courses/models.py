from typing import Annotated
from uuid import UUID

from sqlalchemy import JSON, ForeignKey, String, Text, false
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base
from infra.database.idempotent_create import Replayable
from infra.validation.fields import Word

OBLIGATION_KINDS = ("digital_introduction", "member_education", "leader_education")
COURSE_KINDS = (
    *OBLIGATION_KINDS,
    "conversation_campaign",
    "social_media",
    "digital_tools",
    "union_political",
    "academy",
    "study_circle",
    "argument_training",
)
CourseKind = Annotated[str, Word(*COURSE_KINDS)]

INTRODUCTION_ID = UUID("00000000-0000-4000-8000-000000000001")
"""The digital introduction that comes with Samtal. Members take it on their own pages."""


class Course(Replayable):
    """A course owned by a unit. Each change increments `version`.

    A multi-part programme is stored as a course, with the parts as prerequisites.

    If `always_open` is true, the course is self-paced. A self-paced course has one CourseSession,
    with the same id and `link` as the course.
    """

    __tablename__ = "course"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    kind: Mapped[str] = mapped_column(String(40))
    title: Mapped[str] = mapped_column(String(200))
    unit: Mapped[str] = mapped_column(String(64))
    description: Mapped[str | None] = mapped_column(Text)
    partners: Mapped[list[str] | None] = mapped_column(JSON(none_as_null=True))
    always_open: Mapped[bool] = mapped_column(server_default=false())
    link: Mapped[str | None] = mapped_column(String(500))
    version: Mapped[int] = mapped_column(server_default="1")


class Requirement(Base):
    """A member must complete one course before enrolling in another."""

    __tablename__ = "course_requirement"

    course_id: Mapped[UUID] = mapped_column(ForeignKey("course.id"), primary_key=True)
    required_id: Mapped[UUID] = mapped_column(ForeignKey("course.id"), primary_key=True)
