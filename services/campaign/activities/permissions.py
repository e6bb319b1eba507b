"""Which activities an officer or another system may see and plan."""

from typing import Annotated

from infra.core.errors import NotFound, invalid
from infra.domain.organisation.roles import boards_of_caller
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.security.caller import Caller
from services.campaign.activities.models import PLAIN_KIND, Activity
from services.campaign.activities.schemas import ActivityRequest


def check_organiser(caller: Caller, tree: Tree, activity: Activity) -> None:
    if activity.board_only and activity.unit not in boards_of_caller(caller):
        raise NotFound("There is no such activity.")
    caller.require_access(tree, activity.unit)


def check_visible(caller: Caller, tree: Tree, activity: Activity) -> None:
    """Let callers from any unit see an open activity until it is held. Then only organisers can."""
    if not activity.open or activity.status == "held":
        check_organiser(caller, tree, activity)


def check_open_or_reachable(caller: Caller, tree: Tree, activity: Activity) -> None:
    if not activity.open:
        check_organiser(caller, tree, activity)


def check_may_plan(caller: Caller, request: ActivityRequest) -> None:
    """Refuse to plan a board meeting that the caller would not be allowed to see."""
    kind = PROGRAMME.activity_kinds.get(request.kind, PLAIN_KIND)
    if kind.board_only and request.unit not in boards_of_caller(caller):
        raise invalid("kind", "Only the unit's own board plans its meetings. Choose another kind.")


OrganisedActivity = Annotated[Activity, check_organiser]
