"""Runs `samtal` commands and the project's scripts in the test's own process."""

import os
import signal
import sys
from collections.abc import Mapping, Sequence
from contextlib import redirect_stdout
from io import StringIO
from pathlib import Path
from runpy import run_path
from subprocess import CompletedProcess
from unittest.mock import patch

from click.testing import CliRunner

from samtal.main import main
from tests.support.process import PROJECT, ServiceProcess, environment


def samtal(
    arguments: Sequence[str],
    home: Path,
    env: Mapping[str, str],
    *,
    ok: bool | None = True,
    typed: str = "",
) -> CompletedProcess[str]:
    """Run a command like `fork_server.samtal`, and return its exit code and output.

    The command must succeed. Pass `ok=False` to assert failure, or `ok=None` to accept both.
    """
    assert "run" not in arguments[:2], "It would patch this process: use tests.support.fork_server."
    variables = dict.fromkeys(os.environ) | environment(home, {}, env)
    on_terminate = signal.getsignal(signal.SIGTERM)
    code = 0
    with (
        patch.object(sys, "argv", ["samtal", *arguments]),
        CliRunner().isolation(typed, env=variables) as streams,
    ):
        try:
            main()
        except SystemExit as end:
            code = int(end.code or 0)
        finally:
            signal.signal(signal.SIGTERM, on_terminate)
        sys.stdout.flush()
        sys.stderr.flush()
        stdout, stderr = (stream.getvalue().decode() for stream in streams[:2])
    if ok is not None and (code == 0) != ok:
        raise AssertionError(f"samtal {arguments}: {code}\n{stdout}{stderr}")
    return CompletedProcess(arguments, code, stdout, stderr)


def operate(
    running: ServiceProcess, *arguments: object, ok: bool | None = True
) -> CompletedProcess[str]:
    """Run a command with the settings of the running services."""
    return samtal([*map(str, arguments)], Path(running.env["SAMTAL_HOME"]), running.env, ok=ok)


def script(name: str, *arguments: object) -> tuple[int, str]:
    """Call the `main` of a Python script in scripts/, and return its exit code and output."""
    with (
        patch.object(sys, "argv", [name, *map(str, arguments)]),
        redirect_stdout(StringIO()) as output,
    ):
        return run_path(str(PROJECT / "scripts" / name))["main"](), output.getvalue()
