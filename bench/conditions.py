"""Describes the machine and the code on which a benchmark runs."""

import os
import platform
import re
import subprocess
from pathlib import Path

from tests.support.process import PROJECT


def describe_conditions() -> dict[str, str]:
    return {"machine": describe_machine(), "python": describe_python(), "commit": commit()}


def describe_machine() -> str:
    info = Path("/proc/cpuinfo")
    text = info.read_text(encoding="utf-8") if info.exists() else ""
    models = re.findall(r"model name\s*: (.+)", text) or [platform.machine()]
    return f"{platform.system()} with {os.cpu_count()} cores ({models[0]})"


def describe_python() -> str:
    return f"{platform.python_implementation()} {platform.python_version()}"


def commit() -> str:
    """Return the commit's id, with "-dirty" if the product's code differs from it."""

    def git(*arguments: str) -> str:
        return subprocess.check_output(["git", *arguments], cwd=PROJECT, text=True).strip()

    changes = git("status", "--porcelain", "infra", "programmes", "samtal", "services", "web")
    return git("rev-parse", "--short=9", "HEAD") + ("-dirty" if changes else "")
