"""Invents the branches' activities: what each branch holds, and on which day.

`activities.py` turns this calendar into requests. The "demo branch" is the one that visitors sign
in to. The demo's "first run" is the day on which it was first filled, and `plan.day(14)` is two
weeks after that.
"""

from collections.abc import Iterator
from datetime import date, timedelta
from math import sqrt
from typing import NamedTuple

from samtal.demo.conversations import canvass_day, earlier_canvass_day
from samtal.demo.plan import Branch, Plan, is_holiday
from samtal.demo.profiles import FEATURED


class Template(NamedTuple):
    """A kind of demo activity, and how many members and guests attend it in the demo branch."""

    kind: str
    title: str
    place: str
    members: int
    guests: int
    hour: int = 18


class Activity(NamedTuple):
    id: str
    branch: Branch
    day: date
    template: Template


DECISION_MEETING = "decision_meeting"
DOORS = Template("door_knocking", "Dörrknackning", "Samling på torget", 8, 1, hour=11)
DOOR_EVENING = DOORS._replace(members=10, hour=18)
COFFEE = Template("social", "Fika för nya medlemmar", "Föreningslokalen", 8, 3)
MEMBERS_MEETING = Template(DECISION_MEETING, "Medlemsmöte", "Folkets hus", 20, 0)
EVENINGS = (
    Template("theme_meeting", "Öppet möte om skolan", "Folkets hus", 14, 16),
    COFFEE,
    Template("union_meeting", "Facklig kväll om arbetsmiljö", "Sjukhuset", 8, 7),
    Template("language_evening", "Språkkafé", "Biblioteket", 4, 14),
    Template("theme_meeting", "Samtal om vården", "Kulturhuset", 12, 20),
    Template("study_circle", "Studiecirkel: vår kommun", "Föreningslokalen", 7, 2),
    Template("maths_help", "Mattehjälp", "Biblioteket", 3, 9),
    Template("theme_meeting", "Trygg i centrum?", "Kulturhuset", 11, 18),
    MEMBERS_MEETING,
)
MONDAY = 0
TUESDAY = 1
WEDNESDAY = 2
THURSDAY = 3
SATURDAY = 5
WEEK = timedelta(days=7)
DURATION_HOURS = 2
MAX_YEARS_OF_GROWTH = 2
CANVASS_EVERY = 3
"""In a branch that knocks doors, the second of every three regular activities is a canvass."""


def generate(plan: Plan) -> list[Activity]:
    """Return the activities until the end of next year, sorted by day."""
    years = (*plan.years, plan.today.year + 1)
    activities: list[Activity] = []
    for year in years:
        activities += _regular_activities(plan, year)
    # Some branches get an activity just before the first run. Its day is the day before that run
    # at the latest, because only an activity that is over can be reported.
    recent_day_by_branch = plan.recent_days(last=plan.day(-1))
    for branch, day in recent_day_by_branch.items():
        _turn_nearest_into_coffee(activities, branch, day)
    activities += [_new_years_coffee(plan, year) for year in years]
    activities += _canvasses(plan)
    activities += _coming_members_meetings(plan)
    return sorted(_avoid_clashes(activities), key=lambda activity: activity.day)


def yearly_counts(plan: Plan, year: int) -> dict[Branch, int]:
    """Return each branch's number of activities. Most have none in the demo's first year."""
    reporting = [
        branch for branch in plan.branches if year > plan.years[0] or branch.code in FEATURED
    ]
    return {branch: usual_count(plan, branch, year) for branch in reporting}


def usual_count(plan: Plan, branch: Branch, year: int) -> int:
    """Return how many activities a branch holds in `year`, given its size and profile.

    The profile gives the number for 50 members, and four times the members hold twice as many.
    Luck, which is from 75 to 125, multiplies that by 0.56 to 1.56. Yearly growth is then added.
    """
    for_size = branch.profile.activities * sqrt(branch.size / 50)
    luck_factor = (plan.luck(branch.code, "activities", year) / 100) ** 2
    growth = branch.profile.growth * min(MAX_YEARS_OF_GROWTH, year - plan.years[0])
    return max(0, round(for_size * luck_factor) + growth)


def _regular_activities(plan: Plan, year: int) -> Iterator[Activity]:
    """Yield a year's Tuesday evenings. Where a branch knocks doors, every third is a canvass."""
    # `number` counts each branch's activities of the year, from 0.
    for day, branch, number in plan.schedule(yearly_counts(plan, year), year, _activity_weight):
        activity_id = plan.id("meeting", branch.code, year, number)
        if branch.profile.knocks_doors and number % CANVASS_EVERY == 1:
            yield Activity(activity_id, branch, next_weekday(SATURDAY, day), DOORS)
        else:
            yield Activity(
                activity_id, branch, next_weekday(TUESDAY, day), _evening(branch, number)
            )


def _evening(branch: Branch, number: int) -> Template:
    """Return the next of EVENINGS in rotation. The demo branch begins with the second."""
    first = 1 if branch.is_demo else 0
    # Canvasses don't advance the rotation, so the activities 0, 2, 3, 5 are evenings 0, 1, 2, 3.
    # A branch that knocks no doors has evenings as activities 1 and 4 too, which repeat 0 and 3.
    evening_number = number * (CANVASS_EVERY - 1) // CANVASS_EVERY
    return EVENINGS[(first + evening_number) % len(EVENINGS)]


def _turn_nearest_into_coffee(activities: list[Activity], branch: Branch, day: date) -> None:
    """Replace the branch's activity that is nearest to `day` by afternoon coffee on that day.

    This gives several districts an activity that was held, and reported, just before the first run.
    """
    indexes = [index for index, activity in enumerate(activities) if activity.branch is branch]
    nearest = min(indexes, key=lambda index: abs(activities[index].day - day))
    activities[nearest] = activities[nearest]._replace(day=day, template=COFFEE._replace(hour=14))


def _new_years_coffee(plan: Plan, year: int) -> Activity:
    """Return an activity on 1 January, so that the party's count is above zero from 2 January."""
    first_other_branch = plan.branches[1]
    return Activity(plan.id("new year", year), first_other_branch, date(year, 1, 1), COFFEE)


def _canvasses(plan: Plan) -> list[Activity]:
    """Return the two evenings on which the demo branch's volunteers visited its areas."""
    days = (earlier_canvass_day(plan), canvass_day(plan))
    return [Activity(plan.id("canvass", day), plan.demo, day, DOOR_EVENING) for day in days]


def _coming_members_meetings(plan: Plan) -> Iterator[Activity]:
    """Give each other branch with a programme officer a meeting, so that its calendar has one."""
    other_branches = plan.branches[1:]
    for number, branch in enumerate(other_branches):
        if "programme_officer" in branch.profile.roles:
            day = next_weekday(THURSDAY, plan.day(12 + number % 12))
            yield Activity(plan.id("meeting", branch.code), branch, day, MEMBERS_MEETING)


def _avoid_clashes(activities: list[Activity]) -> list[Activity]:
    """If a branch has two activities at the same time, start the first two hours earlier."""
    taken: set[tuple[Branch, date, int]] = set()
    moved = []
    for activity in reversed(activities):  # The last in the list keeps its hour.
        hour = activity.template.hour
        while (activity.branch, activity.day, hour) in taken:
            hour -= DURATION_HOURS
        taken.add((activity.branch, activity.day, hour))
        moved.append(activity._replace(template=activity.template._replace(hour=hour)))
    moved.reverse()
    return moved


def _activity_weight(day: date) -> float:
    """Return a day's relative number of activities, which is zero in July and over Christmas."""
    is_in_season = date(day.year, 1, 7) <= day <= date(day.year, 12, 12)
    return 1.0 if is_in_season and day.month != 7 else 0.0


def next_weekday(weekday: int, day: date) -> date:
    """Return the first `weekday` from `day` on that is not a holiday."""
    day += timedelta(days=(weekday - day.weekday()) % 7)
    return next_weekday(weekday, day + WEEK) if is_holiday(day) else day
