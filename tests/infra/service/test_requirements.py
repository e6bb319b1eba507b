"""A service that lacks something that the others rely on refuses to start, and says what."""

import pytest

from infra.core.errors import ConfigError
from infra.service import PersonExports, Service, TokenRevocations, UnitHandlers
from infra.service.requirements import check_requirements


class Bare(Service):
    name = "training"


class Undeclared(PersonExports, TokenRevocations, UnitHandlers):
    name = "training"


class Impersonal(Undeclared):
    no_export_reason = "It stores only sums."
    no_erasure_reason = "It stores only sums."


def faults_of(service_cls: type[Service]) -> list[str]:
    with pytest.raises(ConfigError, match="training cannot start") as raised:
        check_requirements(service_cls)
    return str(raised.value).splitlines()[1:]


@pytest.mark.parametrize(
    "remedy", ["TokenRevocations", "UnitHandlers", "PersonExports", "no_erasure_reason"]
)
def test_refusal_names_everything_that_is_missing(remedy: str) -> None:
    assert remedy in " ".join(faults_of(Bare))


def test_export_and_erasure_must_be_defined_or_explained() -> None:
    erasure_fault, export_fault = faults_of(Undeclared)
    assert "`no_erasure_reason`" in erasure_fault
    assert "`no_export_reason`" in export_fault
    check_requirements(Impersonal)
