"""The list of error codes agrees with the source and with the reference for integrators."""

import re

import pytest

from infra.core.error_codes import ERROR_CODES
from tests.support.process import PROJECT


@pytest.mark.slow
def test_every_code_is_sent_somewhere() -> None:
    paths = [*PROJECT.glob("infra/**/*.py"), *PROJECT.glob("services/**/*.py")]
    paths += PROJECT.glob("infra/deploy/gateway/*.conf")
    source = "".join(path.read_text("utf-8") for path in paths if path.name != "error_codes.py")
    assert [code for code in ERROR_CODES if f'"{code}"' not in source] == []


def test_guide_explains_only_codes_that_exist() -> None:
    guide = (PROJECT / "docs" / "integrating.md").read_text("utf-8")
    errors = guide.partition("## Error codes")[2].partition("\n## ")[0]
    cells = re.findall(r"^\| \d[^|]*\|([^|]*)\|", errors, re.MULTILINE)
    codes = set(re.findall(r"`([a-z_]+)`", " ".join(cells)))
    assert {"not_found", "person_erased"} <= codes <= set(ERROR_CODES)
