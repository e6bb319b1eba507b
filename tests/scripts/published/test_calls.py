"""The release check allows only those changes to an internal call that both versions survive."""

from dataclasses import make_dataclass
from typing import Annotated, Any, Literal

import pytest

from infra.transport.api.declaration import Route
from infra.validation.fields import Text
from scripts.published import calls

NAME = ("name", str)
KIND = ("kind", Literal["a"])
ITEM = "mail.list.response.items.*"


def described(*item_fields: Any, scope: str = "ops") -> calls.Parts:
    item: Any = make_dataclass("Item", item_fields)
    response = make_dataclass("Response", [("items", list[item])])
    return calls.describe({"mail.list": Route("POST", "", scope=scope, response=response)})


def broken_paths(old: calls.Parts, new: calls.Parts) -> list[str]:
    record = "\n".join(calls.record_lines(old))
    return [message.split()[0] for message in calls.breaking_changes(record, new)]


@pytest.mark.parametrize(
    ("item_fields", "broken"),
    [
        ([KIND], "name"),
        ([KIND, ("name", int)], "name"),
        ([KIND, ("name", str | None)], "name"),
        ([KIND, ("name", Annotated[str, Text(1, 3)])], "name"),
        ([NAME, ("kind", Literal["a", "b"])], "kind"),
        ([NAME, KIND, ("added", int)], "added"),
    ],
)
def test_breaking_change_names_the_field(item_fields: list[Any], broken: str) -> None:
    assert broken_paths(described(NAME, KIND), described(*item_fields)) == [f"{ITEM}.{broken}"]


def test_call_and_its_scope_must_stay() -> None:
    assert "mail.list" in broken_paths(described(), {})
    assert broken_paths(described(), described(scope="other")) == ["mail.list"]


def test_new_calls_and_optional_fields_are_allowed() -> None:
    optional = ("added", make_dataclass("Added", [NAME]) | None, None)
    assert broken_paths(described(), described(optional)) == []
    assert broken_paths({}, described(NAME)) == []
