from infra import clock
from infra.correspondence.weeks import GoalPace, GoalPaces, WeekRequest
from infra.rpc.internal import internal
from infra.service import Service
from services.metrics.goals.reader import GoalReader
from services.metrics.programme.goals import get_goal
from services.metrics.programme.period import Period

MAIN_GOALS = ("members_recruited", "conversations", "local_activities")


class WeekRoutes(Service):
    @internal("metrics:mail")
    def internal_get_week(self, body: WeekRequest) -> GoalPaces:
        """Get how far a unit has come with the main goals that have a target."""
        today = clock.today()
        with self.read_only_in(body.unit) as (session, tree):
            reader = GoalReader(session, tree, Period(today.year, today))
            goals = [reader.goals([body.unit], get_goal(key))[body.unit][0] for key in MAIN_GOALS]
        return GoalPaces(
            items=[
                GoalPace(
                    key=each.key,
                    value=max(0, int(each.value or 0)),
                    target=int(each.target),
                    expected=int(each.expected or 0),
                )
                for each in goals
                if each.target
            ]
        )
