"""Every kind of table gives the same result in every untidy form, by its real command or route."""

from pathlib import Path

import pytest

from tests.samtal.importing.kinds_of_files import KINDS, Imported, Kind
from tests.samtal.importing.untidy_forms import FORMS, Rows
from tests.support.process import ServiceProcess


def as_texts(rows: Rows) -> list[list[str]]:
    return sorted(list(map(str, row)) for row in rows)


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("kind_class", KINDS)
def test_untidy_file_gives_the_rows_of_the_tidy_one(
    running: ServiceProcess, tmp_path: Path, kind_class: type[Kind], form: str
) -> None:
    kind = kind_class(running)
    expected = as_texts(kind.sample.rows)
    saved = FORMS[form](kind.sample)
    file = tmp_path / f"list{saved.suffix}"
    file.write_bytes(saved.content)

    outcome = kind.send(file, {})
    if saved.choice and as_texts(kind.result()) != expected:
        option, answer = saved.choice
        assert kind.offers_choice(outcome, option, answer), outcome.said
        outcome = kind.send(file, {option: answer})

    assert as_texts(kind.result()) == expected, outcome.said
    assert [text for text in saved.mentions if text not in outcome.said] == [], outcome.said
    # A command tells a script about a rejected row by its exit status.
    should_fail = saved.has_rejected_row and isinstance(kind, Imported)
    assert outcome.is_whole != should_fail, outcome.said
