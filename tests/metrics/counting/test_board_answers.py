from tests.metrics.factories import added_goals, new_goal, scoreboard
from tests.metrics.feeds import Metrics


def test_only_answers_in_time_count_for_a_goal(metrics: Metrics) -> None:
    for on_time in (True, False, True):
        answer = {"unit": "1001", "answered_on": "2026-02-01", "on_time": on_time}
        metrics.feeds["campaign"].publish("board_answer_published", answer)
    metrics.deliver()

    with added_goals(new_goal("answered_in_time", "answers")):
        assert scoreboard(metrics, "north")["answers"].value == 2
