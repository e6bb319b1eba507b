"""The image of one service takes that service's place in Compose, as the guide describes."""

from dataclasses import replace
from pathlib import Path

import pytest

from tests.containers.stack import NAME, Caller, Stack, report
from tests.support.operating_guide import BLOCK, FOLDER, shell_blocks
from tests.support.process import eventually

pytestmark = [pytest.mark.timeout(1800), pytest.mark.extended]


def adapt(block: str) -> str:
    """Give the image a name of the tests' own, and keep the base image, which may be a stand-in."""
    return block.replace("samtal-metrics", f"{NAME}-metrics").replace(" --pull", "")


def test_metrics_image_has_only_metrics_and_counts_events(
    stack: Stack, caller: Caller, tmp_path: Path
) -> None:
    build, upgrade = shell_blocks(["one-service"]).values()
    blocks = BLOCK.findall((FOLDER / "one-service.md").read_text("utf-8"))
    release = Stack(tmp_path / "release")
    release.folder.mkdir()
    release.copy()
    release.add_remote()
    release.run("git", "-C", "../remote", "tag", "v1.1.0")
    release.run("bash", "-eo", "pipefail", "-c", adapt(build))
    override = tmp_path / "metrics.yml"
    override.write_text(adapt(next(text for kind, text in blocks if kind == "yaml")), "utf-8")
    changed = replace(stack, files=(*stack.files, str(override)))

    def in_metrics(command: str) -> str:
        return changed.compose("exec", "-T", "metrics", "sh", "-c", command)

    def is_current() -> bool:
        response = caller.get("/metrics/freshness")
        return response.ok and response.json()["current"]

    eventually(is_current, "earlier events are counted")
    before = caller.counted()
    try:
        changed.run("bash", "-ec", upgrade)
        assert len(changed.compose("ps", "--quiet", "metrics").split()) == 2
        assert in_metrics("ls services/*/service.py").split() == ["services/metrics/service.py"]
        assert in_metrics("samtal --version").startswith("Samtal 1.1.0, format")
        assert "web" not in in_metrics("ls").split()
        assert in_metrics("ls /app /venv/lib/*/site-packages").count(".dist-info") <= 50
        assert "metrics: is current" in in_metrics("samtal migrate --service metrics")
        caller.log(report(3))
        caller.await_count(before + 3)
        assert caller.get("/metrics/docs/swagger-ui.css").status_code == 200
    finally:
        stack.up("--no-deps", "metrics")
        eventually(is_current, "the gateway reaches the combined image again")
