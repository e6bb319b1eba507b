"""The image of one service takes that service's place in Compose."""

from dataclasses import replace
from pathlib import Path

import pytest

from tests.containers.stack import NAME, Caller, Stack, report
from tests.support.process import eventually

pytestmark = pytest.mark.extended

IMAGE = f"{NAME}:metrics"


def test_metrics_image_has_only_metrics_and_counts_events(
    stack: Stack, caller: Caller, tmp_path: Path
) -> None:
    options = ("--file", "infra/deploy/Dockerfile", "--build-arg", "SERVICE=metrics")
    stack.run("docker", "build", *options, "--tag", IMAGE, ".")
    override = tmp_path / "metrics.yml"
    override.write_text(f"services: {{metrics: {{image: '{IMAGE}'}}}}", "utf-8")
    changed = replace(stack, files=(*stack.files, str(override)))

    def in_metrics(command: str) -> str:
        return changed.compose("exec", "-T", "metrics", "sh", "-c", command)

    def is_current() -> bool:
        response = caller.get("/metrics/freshness")
        return response.ok and response.json()["current"]

    eventually(is_current, "earlier events are counted")
    before = caller.counted()
    try:
        # This waits for the image's health check.
        changed.up("--no-deps", "metrics")
        assert in_metrics("ls services/*/service.py").split() == ["services/metrics/service.py"]
        assert "web" not in in_metrics("ls").split()
        assert in_metrics("ls /app /venv/lib/*/site-packages").count(".dist-info") <= 50
        assert "metrics: is current" in in_metrics("samtal migrate --service metrics")
        caller.log(report(3))
        caller.await_count(before + 3)
        assert caller.get("/metrics/docs/swagger-ui.css").status_code == 200
    finally:
        stack.up("--no-deps", "metrics")
        eventually(is_current, "the gateway reaches the combined image again")
