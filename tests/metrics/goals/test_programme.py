from services.metrics.goals.programme import GOALS, Goal, Kind


def test_goal_breakdown_includes_only_its_own_measures() -> None:
    goal = Goal("study_circles", Kind.FLOW, ("activities.study_circle",))
    measures = {"activities.social": 12, "activities.study_circle": 3}
    assert (goal.value(measures), goal.split(measures)) == (3, {"study_circle": 3})


def test_deaths_are_listed_but_not_counted_as_leavers() -> None:
    goal, measures = GOALS["members_left"], {"left.unpaid": 2, "left.death": 1}
    assert (goal.value(measures), goal.split(measures)) == (2, {"death": 1, "unpaid": 2})
