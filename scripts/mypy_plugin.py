"""A mypy plugin that checks the key in `record.get("key")` as mypy checks `record["key"]`.

By itself, mypy lets `get` ask a TypedDict for any key, so a misspelt field silently reads as None.
"""

from collections.abc import Callable

from mypy.errorcodes import TYPEDDICT_ITEM
from mypy.plugin import MethodContext, Plugin
from mypy.plugins.common import try_getting_str_literals
from mypy.plugins.default import typed_dict_get_callback
from mypy.types import Type, TypedDictType


def check_get(call: MethodContext) -> Type:
    if isinstance(call.type, TypedDictType) and call.args and call.args[0]:
        keys = try_getting_str_literals(call.args[0][0], call.arg_types[0][0])
        if keys is None or not call.type.items.keys() >= set(keys):
            message = f"The key must be one of these literals: {', '.join(call.type.items)}"
            call.api.fail(message, call.context, code=TYPEDDICT_ITEM)
    # This hook replaces mypy's own, which infers the type of the value.
    return typed_dict_get_callback(call)


class CheckedGet(Plugin):
    def get_method_hook(self, fullname: str) -> Callable[[MethodContext], Type] | None:
        return check_get if fullname == "typing.Mapping.get" else None


def plugin(version: str) -> type[Plugin]:
    return CheckedGet
