"""The contents of a programme's folder. docs/make-it-yours.md explains each key."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Annotated, Any

from marshmallow import ValidationError, fields, validate
from marshmallow.experimental.context import Context

from infra.programme.vocabulary import (
    LEADERSHIP,
    LEVELS,
    RESPONSIBILITIES,
    TRAINING_OBLIGATIONS,
    WELCOME_CALL,
)
from infra.validation.fields import StrictInt, Text, UnitCode

Languages = Context[Sequence[str]]
"""The languages of the programme that is being read."""


class Translations(fields.Field[Mapping[str, str]]):
    """A text in each of the programme's languages. With one language, a plain text will do."""

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> Any:
        languages = Languages.get()
        texts = {languages[0]: value} if isinstance(value, str) else value
        example = ", ".join(f'{language} = "…"' for language in languages)
        if not isinstance(texts, dict):
            raise ValidationError(f"Not a text. Write it as {{ {example} }}.")
        for language in languages:
            if not isinstance(texts.get(language), str) or not texts[language].strip():
                raise ValidationError(f"Has no text in {language}. Write it as {{ {example} }}.")
        return {language: texts[language].strip() for language in languages}


Translated = Annotated[Mapping[str, str], Translations()]
"""A mapping from language code to the text in that language."""


class Number(fields.Float):
    """A number that is not in quotes, since "10.000" could mean either ten or ten thousand."""

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> float:
        if isinstance(value, str):
            raise ValidationError("Not a number. Write it as 2_000 or 0.9, without quotes.")
        return super()._deserialize(value, attr, data, **kwargs)


KEY = validate.Regexp(
    r"(?=.{1,40}\Z)[a-z]+(_[a-z]+)*\Z",
    error="Not a key. Use at most 40 letters from a to z, with _ between words.",
)
Key = Annotated[str, KEY]
GOAL_KEY = validate.Regexp(
    r"(?=.{1,40}\Z)[a-z][a-z0-9]*(_[a-z0-9]+)*\Z",
    error="Not a key. Use at most 40 letters from a to z and digits, such as members_2030.",
)
Year = Annotated[int, StrictInt(1900, 2200)]


def one_of(*words: str) -> validate.OneOf:
    return validate.OneOf(words, error='"{input}" is unknown. Use one of: {choices}.')


LevelKey = Annotated[str, one_of(*LEVELS)]


@dataclass(frozen=True, kw_only=True)
class Country:
    code: str
    """The ISO 3166 alpha-2 code, which determines the formats of phone numbers and postcodes."""
    time_zone: str
    personal_number: str | None = None
    """The python-stdnum module that validates personal numbers, such as `no.fodselsnummer`."""
    bounds: Annotated[list[float], validate.Length(equal=4)] | None = None
    """The country's west, south, east and north limits in degrees, for validating map areas."""
    projection: str | None = None
    """The map projection of the country's boundary files, such as `EPSG:2157`."""


@dataclass(frozen=True, kw_only=True)
class Elections:
    """Describes the files of election results: who publishes them, and their column names.

    `code` and `name` list the possible column names for an election district's code and name, and
    are also used for map files. Each district's code must begin with its branch's code.

    `eligible`, `voted`, `valid` and `party` list the possible names of each figure. A name is
    either a column's header or, in a file with one row per district and party, a value in the
    `category` column. The figure is then in the `votes` column.
    """

    source: str
    code: list[str]
    name: list[str]
    eligible: list[str]
    voted: list[str]
    valid: list[str]
    party: Annotated[list[str], validate.Length(min=1)]
    """The pages call the party by the first of these names."""
    category: list[str] = field(default_factory=list)
    votes: list[str] = field(default_factory=list)
    years: list[Year] = field(default_factory=list)
    """The years of general elections, which the overview points out beside their conversations."""


@dataclass(frozen=True, kw_only=True)
class Features:
    """The parts of Samtal that only some organisations have."""

    conference: bool = False
    trade_unions: bool = False


@dataclass(frozen=True, kw_only=True)
class Fees:
    """What follows when a membership fee expires. Both periods run from the last day paid for."""

    grace_days: Annotated[int, StrictInt(0, 365)] = 60
    """The number of days during which nobody is called about the fee."""
    lapse_months: Annotated[int, StrictInt(1, 60)] = 12
    """The number of months after which the membership has lapsed, and an officer may end it."""

    def __post_init__(self) -> None:
        if self.grace_days > self.lapse_months * 31:
            text = "Longer than `lapse_months`. Use a grace period that ends before the lapse."
            raise ValidationError(text, "grace_days")


@dataclass(frozen=True, kw_only=True)
class Level:
    """The grammatical forms of a level's name, such as "branch", "branches" and "a branch"."""

    one: Translated
    other: Translated  # The plural.
    a: Translated
    the: Translated
    the_other: Translated  # The definite plural.
    place: Translated | None = None
    """The word for the area that a unit at this level covers, such as "county"."""


@dataclass(frozen=True, kw_only=True)
class Role:
    name: Translated
    responsibilities: list[Annotated[str, one_of(*RESPONSIBILITIES)]] = field(default_factory=list)
    """The role's responsibilities. A role without any is shown and counted, but grants nothing."""
    board: bool = True
    """Whether the role's holders sit on their unit's board."""
    elected: bool = True
    """Whether the role is filled by election, so that its holders are owed leader education."""
    expected_in: list[LevelKey] = field(default_factory=list)
    """The kinds of units that are listed as needing support while nobody holds this role."""
    single: bool = False
    """Whether the role has at most one holder per unit. Head office may still have several."""
    spellings: list[str] = field(default_factory=list)
    """What an imported file may call the role, besides its key and names."""


@dataclass(frozen=True, kw_only=True)
class Obligation:
    within_days: Annotated[int, StrictInt(1, 365)] | None = None
    """The number of days within which a new member must get a welcome call."""
    within_months: Annotated[int, StrictInt(1, 120)] | None = None
    """The months within which a new member, or a newly elected one, must be offered training."""


@dataclass(frozen=True, kw_only=True)
class Retention:
    """The retention periods that the party decides, in days. See `infra/programme/retention.py`.

    Former members, calls and logs are kept for at least a year, because the current year's counts,
    the call lists and the rules for former officers look back that far.
    """

    former_members_days: Annotated[int, StrictInt(365, 36_500)] = 730
    prospects_days: Annotated[int, StrictInt(30, 36_500)] = 365
    calls_days: Annotated[int, StrictInt(365, 36_500)] = 730
    proposals_days: Annotated[int, StrictInt(30, 36_500)] = 730
    access_log_days: Annotated[int, StrictInt(365, 36_500)] = 730
    audit_log_days: Annotated[int, StrictInt(365, 36_500)] = 1825


@dataclass(frozen=True, kw_only=True)
class OwnCounter:
    """Something that the party counts by reports of its own, such as leaflets."""

    name: Translated


@dataclass(frozen=True, kw_only=True)
class Goal:
    name: Translated
    counts: str
    """What the goal measures: a counter or a part of one, such as `conversations.workplace`."""
    meaning: Translated | None = None
    main: bool = False
    target: Annotated[float, Number()] | None = None
    """The default yearly target for the whole party. A percentage applies to each unit too."""
    baseline: Annotated[float, Number()] | None = None
    must_grow: bool = False
    """Whether each unit's default target is its result from the year before, plus one."""
    levels: list[LevelKey] = field(default_factory=list)
    """For a goal about filling a role, the unit levels (such as branch) that need the role."""
    first_year: Year | None = None
    last_year: Year | None = None
    years_without_target: list[Year] = field(default_factory=list)

    @property
    def counter(self) -> str:
        """The name of the counter, such as `conversations` for `conversations.workplace`."""
        return self.counts.partition(".")[0]

    def applies_in(self, year: int) -> bool:
        """Whether `year` is within the goal's years. Without a limit, that end is open."""
        return (self.first_year or year) <= year <= (self.last_year or year)


@dataclass(frozen=True, kw_only=True)
class Commitment:
    text: Translated
    levels: list[Annotated[str, one_of(*LEVELS[:3])]]  # Party, district or branch.
    yearly: bool = False
    fact: str | None = None
    """The event that automatically marks this commitment as fulfilled, such as `course.academy`."""
    fulfilled_by: Translated | None = None
    """A text that tells users what automatically marks this commitment as fulfilled."""
    about_targets: bool = False
    """Whether this commitment is to set goal targets. If so, it links to the targets page."""


@dataclass(frozen=True, kw_only=True)
class ActivityKind:
    name: Translated
    about: Translated | None = None
    """The default description that members and guests see for an activity of this kind."""
    decides: bool = False
    """Whether such activities are formal meetings, which do not count as local activities."""
    elects: bool = False
    """Whether an activity of this kind is the annual meeting, which elects the unit's board."""
    board_only: bool = False
    """Whether only the unit's board can see activities of this kind."""
    members_only: bool = False
    """Whether activities of this kind are never open to the public."""
    at_doors: bool = False
    """Whether activities of this kind can have areas for door-knocking."""
    at_workplace: bool = False
    """Whether an activity gets this kind when it is planned from a workplace's page."""
    signatures: bool = False
    """Whether activities of this kind record a number of collected signatures."""
    conference: bool = False
    """Whether an activity of this kind is the party's yearly conference."""

    @property
    def is_hostable(self) -> bool:
        return not (self.is_closed or self.conference)

    @property
    def is_closed(self) -> bool:
        """Whether activities of this kind are closed to the public."""
        return self.decides or self.board_only or self.members_only


@dataclass(frozen=True, kw_only=True)
class Decisions:
    """The contents of `programme.toml`."""

    languages: list[str]
    """The programme's languages, of which the first is the default."""
    minimum_age: Annotated[int, StrictInt(1, 30)] = 16
    """The age from which people can join by themselves. The default is that of GDPR article 8."""
    board_answer_days: Annotated[int, StrictInt(1, 365)] = 21
    """The number of days within which a board must answer the result of its consultation."""
    country: Country
    elections: Elections | None = None
    features: Features = field(default_factory=Features)
    fees: Fees = field(default_factory=Fees)
    levels: dict[LevelKey, Level]
    roles: dict[Key, Role]
    obligations: dict[Annotated[str, one_of(WELCOME_CALL, *TRAINING_OBLIGATIONS)], Obligation] = (
        field(default_factory=dict)
    )
    retention: Retention = field(default_factory=Retention)
    counters: dict[Key, OwnCounter] = field(default_factory=dict)
    goals: dict[Annotated[str, GOAL_KEY], Goal]
    commitments: dict[Annotated[str, Text(1, 60)], Commitment] = field(default_factory=dict)
    activity_kinds: dict[Key, ActivityKind]
    course_kinds: dict[Key, Translated]
    partners: dict[Key, Translated] = field(default_factory=dict)
    topics: dict[Annotated[str, Text(1, 50)], Translated]
    topic_aliases: dict[str, str] = field(default_factory=dict)
    competences: dict[Annotated[str, Text(1, 50)], Translated] = field(default_factory=dict)


@dataclass(frozen=True, kw_only=True)
class Unit:
    """A row of `units.csv`."""

    code: UnitCode
    name: Annotated[str, Text(1, 200)]
    kind: LevelKey
    parent: UnitCode | None = None
    population: Annotated[int | None, fields.Integer(), validate.Range(0, 1_000_000_000)] = None
    place: str | None = None
    """The unit's main town, whose coordinates are used to show the distance to a course."""
    latitude: Annotated[float, validate.Range(-90, 90)] | None = None
    longitude: Annotated[float, validate.Range(-180, 180)] | None = None
    merged_into: UnitCode | None = None
    """The unit that has taken over this one's members and child units."""


@dataclass(frozen=True, kw_only=True)
class Template:
    kind: str
    title: Translated
    material: Translated
    months: list[Annotated[list[Annotated[int, StrictInt(1, 12)]], validate.Length(equal=2)]] = (
        field(default_factory=list)
    )
    """The periods in which the annual plan schedules this activity, as [first, last] months."""
    members_may_host: bool = False


@dataclass(frozen=True, kw_only=True)
class Templates:
    """The contents of `templates.toml`."""

    annual_plan: Translated | None = None
    """The title of the annual activity plan built from `templates`. It may contain `{year}`."""
    templates: list[Template] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class Article:
    title: Translated
    text: Translated


@dataclass(frozen=True, kw_only=True)
class Guides:
    """The contents of `guides.toml`."""

    guides: dict[Key, Article] = field(default_factory=dict)
    """The written guides. Each key names the role, task or campaign method that a guide covers."""


@dataclass(frozen=True, kw_only=True)
class FirstCourse:
    """A course that the training service creates by itself, so that a new installation has it."""

    kind: str
    title: Translated
    description: Translated | None = None


@dataclass(frozen=True, kw_only=True)
class Courses:
    """The contents of `courses.toml`."""

    introduction: Article | None = None
    courses: dict[Key, FirstCourse] = field(default_factory=dict)


@dataclass(frozen=True, kw_only=True)
class Privacy:
    """The contents of `privacy.toml`."""

    privacy_notice: Translated
    """The draft of the privacy notice, which is published until the party has edited it."""


@dataclass(frozen=True, kw_only=True)
class Programme(Decisions, Templates, Guides, Courses, Privacy):
    folder: Path
    digest: str
    """A hash of the programme's files."""
    units: Sequence[Unit]

    @property
    def language(self) -> str:
        """The default language."""
        return self.languages[0]

    @property
    def root(self) -> Unit:
        return next(unit for unit in self.units if unit.kind == "party")

    def responsibilities_of(self, role: str) -> frozenset[str]:
        """Return a role's responsibilities. Leadership implies all; an unknown role has none."""
        responsibilities = self.roles[role].responsibilities if role in self.roles else []
        if LEADERSHIP in responsibilities:
            if self.features.trade_unions:
                return frozenset(RESPONSIBILITIES)
            return frozenset(name for name in RESPONSIBILITIES if name != "union")
        return frozenset(responsibilities)

    def roles_with(self, responsibility: str) -> tuple[str, ...]:
        """Return the roles that have `responsibility`, the least powerful first."""
        roles = [role for role in self.roles if responsibility in self.responsibilities_of(role)]
        return tuple(sorted(roles, key=lambda role: len(self.responsibilities_of(role))))
