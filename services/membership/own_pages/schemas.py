from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Regexp

from infra.correspondence.languages import LANGUAGES
from infra.validation.fields import Text, Word
from infra.validation.schema import UNSET
from services.membership.fields import Email, Phone, PostalCode, VocabularyWords
from services.membership.members.schemas import check_any_field


@dataclass(frozen=True, kw_only=True)
class MeResponse:
    """The member who has signed in."""

    id: UUID
    name: str | None
    email: str | None
    phone: str | None
    street: str | None
    postal_code: str | None
    city: str | None
    language: Annotated[str | None, Word(*LANGUAGES)]
    interests: list[str]
    competences: list[str]
    unit: str
    unit_name: str
    joined_on: date
    paid_until: date | None


@dataclass(frozen=True, kw_only=True)
class MePatch:
    """Changes to a member's own details. Null removes a value, and omitted fields stay."""

    phone: Phone | None = UNSET
    street: str | None = UNSET
    postal_code: PostalCode | None = UNSET
    city: str | None = UNSET
    language: Annotated[str | None, Word(*LANGUAGES)] = UNSET
    interests: VocabularyWords = UNSET
    competences: VocabularyWords = UNSET

    def __post_init__(self) -> None:
        check_any_field(self)


@dataclass(frozen=True, kw_only=True)
class NewAddressRequest:
    email: Email


@dataclass(frozen=True, kw_only=True)
class AddressConfirmation:
    code: Annotated[str, Text(), Regexp(r"[0-9]{6}\Z", error="Write the six digits of the mail.")]


@dataclass(frozen=True, kw_only=True)
class OwnWillingness:
    """Whether the member may be asked to take tasks, and to stand for elected posts."""

    tasks: bool
    posts: bool


@dataclass(frozen=True, kw_only=True)
class OfferedTask:
    """An unassigned task. `is_match` says that it shares an interest with the member."""

    id: UUID
    title: str
    unit_name: str
    is_match: bool


@dataclass(frozen=True, kw_only=True)
class OwnTask:
    """A task that the member holds. `id` is that of the assignment."""

    id: UUID
    task_id: UUID | None
    title: str | None
    unit_name: str
    started_on: date


@dataclass(frozen=True, kw_only=True)
class OwnTasks:
    """The member's tasks, and the open ones of their unit and the units above, best match first."""

    held: list[OwnTask]
    open: list[OfferedTask]


@dataclass(frozen=True, kw_only=True)
class TakeTaskRequest:
    task_id: UUID


@dataclass(frozen=True, kw_only=True)
class EmptyRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class LeftResponse:
    left_on: date
