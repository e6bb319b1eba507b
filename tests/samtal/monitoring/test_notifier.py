"""Each problem causes a mail by itself, whatever the others do."""

import pytest
from structlog.testing import capture_logs

from infra import config
from samtal.doctor.finding import Finding, list_causes
from samtal.monitoring.notifier import Notifier

LOCKED = Finding(False, "campaign database writes", "locked")
LAG = Finding(False, "mail lag", "behind")


@pytest.fixture(autouse=True)
def _own_home(monkeypatch, tmp_path):
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))


def reports(*rounds):
    notifier = Notifier(config.load())
    with capture_logs() as lines:
        for findings in rounds:
            notifier.observe(list_causes(findings))
    return [line["problems"] for line in lines]


def test_problem_that_comes_and_goes_does_not_hold_back_another():
    assert reports(*[[LOCKED], [LOCKED, LAG]] * 3) == [["campaign database writes: locked"]]


def test_reported_problem_stays_in_the_mail_until_it_is_gone_for_two_rounds():
    both = ["campaign database writes: locked", "mail lag: behind"]
    assert reports([LAG], [LAG, LOCKED], [LOCKED], [LOCKED]) == [both[1:], both, both[:1]]


def test_same_fault_in_one_more_service_is_reported():
    both = [LOCKED, LOCKED._replace(name="training database writes")]
    assert reports([LOCKED], [LOCKED], both, both) == [
        ["campaign database writes: locked"],
        ["campaign database writes: locked (also in training)"],
    ]
