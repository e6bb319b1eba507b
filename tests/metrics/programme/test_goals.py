from services.metrics.programme.goals import GOALS, Goal, Kind


def test_split_of_single_measure_goal_has_only_that_measure() -> None:
    goal = Goal("study_circles", Kind.FLOW, ("activities.study_circle",))
    measures = {"activities.social": 12, "activities.study_circle": 3}
    assert (goal.value(measures), goal.split(measures)) == (3, {"study_circle": 3})


def test_split_of_ceiling_includes_uncounted_reasons() -> None:
    goal, measures = GOALS["members_left"], {"left.unpaid": 2, "left.death": 1}
    assert (goal.value(measures), goal.split(measures)) == (2, {"death": 1, "unpaid": 2})
