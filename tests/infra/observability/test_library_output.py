"""Tests that all output of a process is JSON, and that no exception's text is in it."""

import json
import re
import subprocess
import sys

import pytest

from tests.support.process import PROJECT

pytestmark = pytest.mark.slow

SCRIPT = """
import logging, sys, threading, warnings
import samtal.main

def run(prog_name):
    warnings.warn("raised by an import")
    import eventlet, structlog
    from infra.core.errors import ConfigError
    from infra.observability import library_output, logging as logs

    name = sys.argv[2]
    def fail():
        try:
            raise KeyError(name)
        except KeyError as error:
            raise ValueError(name) from error

    def refuse():
        raise ConfigError("reported by the command")

    class Leaking:
        def __del__(self):
            raise OSError(28, name)

    logs.setup("info", "json", "one", "campaign")
    with library_output.capture_prints():
        eventlet.spawn_n(fail)
        eventlet.spawn_n(refuse)
        eventlet.sleep(0)
        thread = threading.Thread(target=lambda: int(name))
        thread.start()
        thread.join()
        Leaking()
        print("printed by a library", file=sys.stderr)
        warnings.warn(name)
        logging.getLogger("library").error("cannot read %s", name)
        structlog.get_logger().error("request_failed", exc_info=LookupError(name))
    raise RuntimeError(name)

samtal.main.cli = run
samtal.main.main()
"""


def test_all_output_is_json_without_exception_texts() -> None:
    command = [sys.executable, "-c", SCRIPT, "run", "Provsson"]
    result = subprocess.run(command, cwd=PROJECT, capture_output=True, text=True, check=False)
    assert "Provsson" not in result.stdout + result.stderr
    lines = [json.loads(line) for line in result.stderr.splitlines()]
    assert {line["service"] for line in lines} == {"campaign"}
    messages = "\n".join(line.get("message", "") for line in lines)
    for text in ("raised by an import", "printed by a library", "cannot read %s"):
        assert text in messages
    assert any(line.get("message", "").endswith(": UserWarning") for line in lines)
    tracebacks = [line["exception"] for line in lines if "exception" in line]
    types = [text.rpartition("builtins.")[2] for text in tracebacks]
    assert types == ["ValueError", "ValueError", "OSError [28]", "LookupError", "RuntimeError"]
    # From Python 3.13, a frame of `python -c` is followed by its line of source.
    assert re.search(r"in fail\n(    .*\n)*builtins.KeyError", tracebacks[0])
