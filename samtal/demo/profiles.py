"""Profiles that make the demo's branches do well or badly, for reasons that the screens show."""

from dataclasses import dataclass, replace

from services.access.demo.roles import DEMO_BRANCH

CHAIR = "chair"


@dataclass(frozen=True)
class Profile:
    """The traits that make a demo branch do well or badly.

    `recruiting` and `talking` are its recruits and conversations per member, in percent of the
    average. `leaving` is the share of members who leave in a year. `activities` is the number of
    activities per 50 members in the first year, and `growth` is the yearly increase in activities.
    """

    roles: tuple[str, ...] = (CHAIR, "welcome_officer", "programme_officer", "union_leader")
    knocks_doors: bool = True
    recruiting: int = 105
    talking: int = 112
    leaving: float = 0.03
    activities: int = 2
    growth: int = 1

    @property
    def has_chair(self) -> bool:
        return CHAIR in self.roles

    @property
    def welcomes(self) -> bool:
        """Whether the branch has a welcome officer, who calls new members and offers courses."""
        return "welcome_officer" in self.roles


STEADY = Profile()
THRIVING = Profile(recruiting=160, talking=160, leaving=0.02, activities=3)
UNWELCOMING = Profile(
    roles=(CHAIR, "programme_officer", "union_leader"), recruiting=70, leaving=0.1
)
INDOORS = Profile(
    roles=(CHAIR, "welcome_officer"),
    knocks_doors=False,
    recruiting=35,
    talking=30,
    leaving=0.045,
    growth=-1,
)
LEADERLESS = Profile(
    roles=(), knocks_doors=False, recruiting=15, talking=8, leaving=0.08, activities=1, growth=-1
)

FEATURED = {
    DEMO_BRANCH: replace(THRIVING, recruiting=140, talking=88, activities=13, growth=4),
    "1080": STEADY,  # Karlskrona
    "1081": UNWELCOMING,  # Ronneby
    "1060": LEADERLESS,  # Olofström
    "1083": THRIVING,  # Sölvesborg
    "1280": INDOORS,  # Malmö
    "1281": THRIVING,  # Lund
    "0180": STEADY,  # Stockholm
}
"""The profiles of the branches that visitors see first, by unit code."""

OTHERS = (STEADY, THRIVING, INDOORS, STEADY, UNWELCOMING, STEADY, THRIVING, STEADY, LEADERLESS)
"""The profiles that are assigned in rotation to the branches outside FEATURED."""
