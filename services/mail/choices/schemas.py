from dataclasses import dataclass

from infra.validation.schema import UNSET


@dataclass(frozen=True, kw_only=True)
class ChoicesPatch:
    """False turns a choice off, and true turns it on. A choice that is left out stays as it is."""

    reminders: bool = UNSET
    invitations: bool = UNSET
    questions: bool = UNSET
    mailings: bool = UNSET
    week: bool = UNSET
    calls: bool = UNSET


@dataclass(frozen=True, kw_only=True)
class Choices:
    """What a person wants. `week` is Monday's mail, which only a branch's officers get."""

    reminders: bool
    invitations: bool
    questions: bool
    mailings: bool
    week: bool
    calls: bool
