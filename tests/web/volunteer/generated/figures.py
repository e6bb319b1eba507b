"""Compares the figures that the officer reads with the model, once the phones have sent all."""

from collections import Counter
from datetime import date

from tests.web.volunteer.generated.model import Model, Report, sum_conversations
from tests.web.volunteer.generated.officer import Officer

OTHER_OUTCOMES = ("no_answer", "declined", "return_later")


def check_figures(model: Model, officer: Officer, days: set[date]) -> None:
    reports = [report for report in model.reports if report.must_count]
    _check_goal(officer, reports)
    for campaign_id in officer.campaigns:
        _check_campaign(officer, campaign_id, reports)
    for day in sorted(days):
        _check_day(officer, day, [report for report in reports if report.day == day])


def _check_goal(officer: Officer, reports: list[Report]) -> None:
    officer.wait_for("metrics")
    counted = sum(
        officer.call("GET", "metrics", f"/goals/conversations?unit={unit}")["value"]
        for unit in officer.units
    )
    expected = sum_conversations(reports)
    assert counted == expected, f"The goal counts {counted} conversations, not {expected}."


def _check_campaign(officer: Officer, campaign_id: str, reports: list[Report]) -> None:
    path = f"/campaigns/{campaign_id}"
    unit = officer.call("GET", "campaign", path)["unit"]
    counted = officer.call("GET", "campaign", f"{path}/progress?unit={unit}")["conversations"]
    expected = sum_conversations(report for report in reports if report.campaign_id == campaign_id)
    assert counted == expected, f"The campaign counts {counted} conversations, not {expected}."


def _check_day(officer: Officer, day: date, reports: list[Report]) -> None:
    totals: Counter[str] = Counter()
    rows: Counter[str | None] = Counter()
    for unit in officer.units:
        results = officer.read_results(unit, day)
        for name in ("conversations", "elsewhere", *OTHER_OUTCOMES):
            totals[name] += results[name]
        for row in results["reporters"]:
            rows[row["logged_by"]] += row["conversations"]

    expected_totals: Counter[str] = Counter()
    expected_rows: Counter[str | None] = Counter()
    for report in reports:
        expected_rows[report.subject] += report.conversations
        expected_totals["conversations"] += report.conversations
        if report.arena != "door":
            expected_totals["elsewhere"] += report.conversations
        if report.outcome in OTHER_OUTCOMES:
            expected_totals[report.outcome] += 1
    assert totals == expected_totals, f"{day} has {+totals}, not {+expected_totals}."
    assert rows == expected_rows, f"{day} has the rows {+rows}, not {+expected_rows}."
