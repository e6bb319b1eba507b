"""An installation whose stored state can be marked, compared and put back."""

import pickle
from dataclasses import dataclass
from typing import Any

from tests.conftest import System
from tests.support.process import TIMEOUT_SECONDS

EMPTY = "empty"
"""The mark of the installation as it started. Every case begins from it."""


@dataclass
class Installation(System):
    """`stored_state.py` describes the commands."""

    empty_state: str = ""

    def ask(self, *command: str) -> Any:
        process = self.running["access"]
        url = f"http://127.0.0.1:{process.jobs_port}/stored"
        response = process.http.post(url, " ".join(command), timeout=TIMEOUT_SECONDS)
        assert response.ok, f"{command} failed. See {process.log}."
        answer = pickle.loads(response.content)
        if isinstance(answer, AssertionError):
            raise answer
        return answer

    def settle(self) -> None:
        self.ask("settle")

    def settle_mail(self) -> None:
        self.ask("settle")
