"""The doctor names each cause once, with the command for this kind of installation."""

import pytest

from infra.observability.remedies import start_command
from samtal.doctor.finding import Finding, list_causes


def test_consequences_and_repeats_are_left_out() -> None:
    names = ["broker disk", "campaign publishing", "mail server", "mail waiting"]
    names += ["campaign database clock", "mail database clock"]
    findings = [Finding(True, "database", "fine"), *(Finding(False, n, "bad") for n in names)]
    assert [(cause.name, cause.text) for cause in list_causes(findings)] == [
        ("broker disk", "bad"),
        ("mail server", "bad"),
        ("campaign database clock", "bad (also in mail)"),
    ]


STOPPED = Finding(False, "services", "stopped: campaign", services=("campaign",))


@pytest.mark.parametrize(
    ("first", "second", "is_named"),
    [
        (STOPPED, "mail campaign feed outage", False),
        (STOPPED, "mail training feed outage", True),
        (STOPPED, "campaign publishing", False),
        (STOPPED, "training publishing", True),
        (Finding(False, "mail database writes", "locked"), "mail database outage", False),
        (Finding(False, "mail database writes", "locked"), "access database outage", True),
        (Finding(False, "mail database writes", "locked"), "access database writes", True),
    ],
)
def test_fault_explains_only_what_follows_from_it(first, second, is_named):
    other = Finding(False, second, "another text")
    assert list_causes([first, other]) == ([first, other] if is_named else [first])


def test_full_disk_is_not_blamed_on_the_broker() -> None:
    findings = [Finding(False, name, "bad") for name in ("broker disk", "disk", "mail publishing")]
    assert [cause.name for cause in list_causes(findings)] == ["disk"]


def test_full_disk_is_named_before_what_it_has_broken() -> None:
    findings = [Finding(False, "broker", "bad", "broker"), Finding(False, "disk", "bad", "disk")]
    assert [cause.name for cause in list_causes(findings)] == ["disk", "broker"]


@pytest.mark.parametrize(
    ("variable", "value", "command"),
    [
        ("SAMTAL_INSTALLATION", "compose", "scripts/compose up --detach mail"),
        (
            "KUBERNETES_SERVICE_HOST",
            "10.0.0.1",
            "kubectl --namespace samtal rollout restart deployment mail",
        ),
        ("SAMTAL_INSTALLATION", "", "samtal run mail"),
    ],
)
def test_start_command_fits_the_installation(
    monkeypatch: pytest.MonkeyPatch, variable: str, value: str, command: str
) -> None:
    monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
    monkeypatch.setenv(variable, value)
    assert start_command("mail") == command
