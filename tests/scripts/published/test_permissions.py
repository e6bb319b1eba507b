"""A broker permission is withdrawn only after a format has stopped using it."""

import pytest

from samtal.broker.users import Topics, User
from scripts.published import formats, permissions


def test_withdrawal_must_name_a_recorded_format(monkeypatch: pytest.MonkeyPatch) -> None:
    def grant(configure: str, calls: str) -> None:
        user = User("mail", configure, "^$", "^$", [Topics("rpc", calls, "^$")])
        monkeypatch.setattr(permissions, "own_users", lambda: [user])

    def list_refused(*recorded: int) -> list[str]:
        needed = formats.without_withdrawn(record, recorded)
        problems = formats.early_withdrawals(needed, "\n".join(permissions.record_lines()))
        return [problem.split(":")[0] for problem in problems]

    grant("^(queue|rpc)$", "^_(read)$")
    record = "\n".join(sorted(permissions.record_lines()))
    grant("^(new|queue|rpc)$|^replies-", "^_(read|list)$")
    assert list_refused(2) == []

    grant("^(queue)$", "^_(list)$")
    gone = ["permission mail configure ^rpc$", "permission mail write rpc ^_read$"]
    monkeypatch.setitem(formats.SURVIVED_BY, gone[0], 3)
    assert list_refused(2) == gone
    assert list_refused(2, 3) == gone[1:]
