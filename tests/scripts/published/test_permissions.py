"""A broker permission can be added at once, but withdrawn only after a release."""

import pytest

from samtal.broker.users import Topics, User
from scripts.published import permissions


def test_withdrawal_must_name_a_recorded_release(monkeypatch: pytest.MonkeyPatch) -> None:
    def grant(configure: str, calls: str) -> None:
        user = User("mail", configure, "^$", "^$", [Topics("rpc", calls, "^$")])
        monkeypatch.setattr(permissions, "own_users", lambda: [user])

    def list_refused(*releases: str) -> list[str]:
        return [
            problem.split(":")[0] for problem in permissions.early_withdrawals(record, releases)
        ]

    grant("^(queue|rpc)$", "^_(read)$")
    record = "\n".join(sorted(permissions.record_lines()))
    grant("^(new|queue|rpc)$|^replies-", "^_(read|list)$")
    assert list_refused("1.0.0") == []

    grant("^(queue)$", "^_(list)$")
    gone = ["permission mail configure ^rpc$", "permission mail write rpc ^_read$"]
    monkeypatch.setitem(permissions.SURVIVED_BY, gone[0], "1.1.0")
    assert list_refused("1.0.0") == gone
    assert list_refused("1.0.0", "1.1.0") == gone[1:]
