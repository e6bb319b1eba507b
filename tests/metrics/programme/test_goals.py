from services.metrics.programme.goals import GOALS, Goal, Kind


def test_goal_split_excludes_measures_of_other_goals() -> None:
    goal = Goal("study_circles", Kind.FLOW, ("activities.study_circle",))
    measures = {"activities.social": 12, "activities.study_circle": 3}
    assert (goal.value(measures), goal.split(measures)) == (3, {"study_circle": 3})


def test_deaths_appear_in_leaver_breakdown_but_not_total() -> None:
    goal, measures = GOALS["members_left"], {"left.unpaid": 2, "left.death": 1}
    assert (goal.value(measures), goal.split(measures)) == (2, {"death": 1, "unpaid": 2})
