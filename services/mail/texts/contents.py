"""What a mail says to one recipient, and the means to fetch it when the mail is sent."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Self
from uuid import UUID

from infra.contracts.languages import DEFAULT_LANGUAGE, Language
from infra.database import Database
from infra.formats.ical import Occasion
from infra.programme.tree import Tree
from services.mail.lookups import Lookups
from services.mail.texts.phrases import PHRASES, Phrases


@dataclass(frozen=True)
class Content:
    """The template's variables and the calendar entries for one recipient.

    `values` are the variables that a template prints, and `flags` those that it only tests.
    `offered_id` is the course session that the message offers.
    """

    values: Mapping[str, str] = field(default_factory=dict)
    calendars: Sequence[Occasion] = ()
    offered_id: UUID | None = None
    flags: Mapping[str, bool] = field(default_factory=dict)

    @property
    def variables(self) -> dict[str, str | bool]:
        return {**self.values, **self.flags}

    def with_values(self, **values: str) -> Self:
        return replace(self, values={**self.values, **values})


Contents = dict[UUID, Content]
"""The content for each recipient, by person id. A recipient who is left out gets no mail."""


@dataclass(frozen=True)
class ContentReader:
    """What a kind's functions work with. `site` is the site's URL, and `party` the party's name."""

    database: Database
    lookups: Lookups
    tree: Tree
    site: str
    party: str
    phrases: Phrases = PHRASES[DEFAULT_LANGUAGE]

    def in_language(self, language: Language) -> Self:
        return replace(self, phrases=PHRASES[language])

    def unit_name(self, unit: str | None) -> str:
        """Return the name with which a unit signs its mail. Without a unit, it is the party's."""
        return self.phrases.format_unit(self.party, self.tree.get(unit or ""))
