"""Static checks of the Dockerfile."""

import re

from samtal.keys.servers import NEWEST_POSTGRES
from tests.support.process import PROJECT


def test_image_runs_as_non_root_on_pinned_base_image() -> None:
    text = (PROJECT / "infra" / "deploy" / "Dockerfile").read_text(encoding="utf-8")
    compose = (PROJECT / "docker-compose.yml").read_text(encoding="utf-8")
    [postgres] = re.findall(r"image: (postgres:\S+)", compose)
    python = "python:3.14-slim-trixie"
    assert re.findall(r"^FROM (\S+)", text, re.MULTILINE) == [python, postgres, python]
    assert re.findall(r"^USER (\S+)", text, re.MULTILINE) == ["10001:10001"]
    dockerignore = (PROJECT / ".dockerignore").read_text(encoding="utf-8").splitlines()
    copied = re.findall(r"^COPY (?!--)(\S+) ", text, re.MULTILINE)
    assert "samtal" in copied
    assert {f"!{name}" for name in copied} <= set(dockerignore)


def test_newest_accepted_postgres_is_that_of_the_images_pg_dump() -> None:
    text = (PROJECT / "infra" / "deploy" / "Dockerfile").read_text(encoding="utf-8")
    assert f"FROM postgres:{NEWEST_POSTGRES}-" in text
