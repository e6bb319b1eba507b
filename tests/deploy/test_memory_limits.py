"""A container has room for its second process, which reads a file or catches up a restore."""

import pytest
import yaml

from infra.tables.reader_process import MAX_MEMORY_BYTES
from tests.support.process import PROJECT

SERVICE_MB = 430
"""What a service itself may take with 100,000 members, after exports and other large jobs."""

NEEDED_MB = SERVICE_MB + MAX_MEMORY_BYTES / 2**20

pytestmark = pytest.mark.parametrize("service", ["membership", "campaign", "watch"])


def test_compose_leaves_a_fifth_to_spare(service: str) -> None:
    compose = yaml.safe_load((PROJECT / "docker-compose.yml").read_text())
    limit = compose["services"][service]["deploy"]["resources"]["limits"]["memory"]
    assert int(limit.removesuffix("M")) * 0.8 >= NEEDED_MB


def test_kubernetes_leaves_a_fifth_to_spare(service: str) -> None:
    items = yaml.safe_load((PROJECT / "infra/deploy/kubernetes/services.yaml").read_text())["items"]
    deployments = {item["metadata"]["name"]: item for item in items if item["kind"] == "Deployment"}
    [container] = deployments[service]["spec"]["template"]["spec"]["containers"]
    limit = container["resources"]["limits"]["memory"]
    assert int(limit.removesuffix("Mi")) * 0.8 >= NEEDED_MB
