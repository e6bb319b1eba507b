"""Decision 0001 lists exactly the modules that a move away from eventlet would replace."""

import re

from tests.support.process import PROJECT

DECISION = PROJECT / "docs/contributing/decisions/0001-nameko-hosts-the-services.md"
LIBRARY = r"(eventlet|greenlet|nameko)\b"
LIBRARY_IMPORT = re.compile(rf"^ *(import {LIBRARY}|from {LIBRARY}[\w.]* import )", re.MULTILINE)


def test_decision_lists_the_modules_that_import_eventlet_or_nameko() -> None:
    rows = re.findall(r"^\| `(.+/)` \| (.+) \|$", DECISION.read_text("utf-8"), re.MULTILINE)
    listed = {
        f"{folder}{module}.py"
        for folder, modules in rows
        for module in re.findall("`(.+?)`", modules)
    }
    importing = {
        path.relative_to(PROJECT).as_posix()
        for package in ("infra", "samtal", "services")
        for path in (PROJECT / package).rglob("*.py")
        if LIBRARY_IMPORT.search(path.read_text("utf-8"))
    }
    assert listed == importing
