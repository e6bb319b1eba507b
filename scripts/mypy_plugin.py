"""A mypy plugin that checks the field names in `record.get("key")` and in `from_attributes`."""

from collections.abc import Callable

from mypy.errorcodes import TYPEDDICT_ITEM
from mypy.nodes import ARG_NAMED, CallExpr, Expression, MemberExpr, NameExpr, TempNode
from mypy.plugin import FunctionContext, MethodContext, Plugin
from mypy.plugins.common import try_getting_str_literals
from mypy.plugins.default import typed_dict_get_callback
from mypy.types import Instance, TupleType, Type, TypedDictType, TypeVarType, get_proper_type


def check_get(call: MethodContext) -> Type:
    """Check the key of a TypedDict's `get`, where a misspelt field would silently read as None."""
    if isinstance(call.type, TypedDictType) and call.args and call.args[0]:
        keys = try_getting_str_literals(call.args[0][0], call.arg_types[0][0])
        if keys is None or not call.type.items.keys() >= set(keys):
            message = f"The key must be one of these literals: {', '.join(call.type.items)}"
            call.api.fail(message, call.context, code=TYPEDDICT_ITEM)
    # This hook replaces mypy's own, which infers the type of the value.
    return typed_dict_get_callback(call)


def check_from_attributes(call: FunctionContext) -> Type:
    """Check `from_attributes(Cls, source, b=1)` as if it were `Cls(a=source.a, b=1)`."""
    if not call.args[0] or not call.args[1]:
        return call.default_return_type
    cls = call.args[0][0]
    source = call.args[1][0]
    arguments = _attributes(source, call.default_return_type)
    for name, argument in zip(call.arg_names[2], call.args[2], strict=True):
        arguments |= {name: argument} if name else _unpack(call, argument)
    kinds = [ARG_NAMED] * len(arguments)
    construction = CallExpr(cls, list(arguments.values()), kinds, list(arguments))
    for expression in (construction, *construction.args):
        if expression.line < 0:
            expression.set_line(call.context)
    call.api.get_expression_type(construction)
    return call.default_return_type


def _attributes(source: Expression, record: Type) -> dict[str, Expression]:
    """Return `source.field` for each field of the dataclass or named tuple `record`."""
    record = get_proper_type(record.upper_bound if isinstance(record, TypeVarType) else record)
    names = []
    if isinstance(record, TupleType):
        names = record.partial_fallback.type.metadata["namedtuple"]["fields"]
    elif isinstance(record, Instance):
        for base in record.type.mro:
            fields = base.metadata.get("dataclass", {}).get("attributes", [])
            names += [field["name"] for field in fields]
    return {name: MemberExpr(source, name) for name in names}


def _unpack(call: FunctionContext, mapping: Expression) -> dict[str, Expression]:
    """Return the keyword arguments that `**mapping` stands for."""
    match mapping:
        case CallExpr(callee=NameExpr(name="vars"), args=[record]):
            return _attributes(record, call.api.get_expression_type(record))
        case CallExpr(callee=MemberExpr(name="_asdict", expr=record)):
            return _attributes(record, call.api.get_expression_type(record))
    kind = get_proper_type(call.api.get_expression_type(mapping))
    if isinstance(kind, TypedDictType):
        return {name: TempNode(value) for name, value in kind.items.items()}
    call.api.fail("These keys cannot be checked. Write them out, or use a TypedDict.", mapping)
    return {}


class CheckedFields(Plugin):
    def get_method_hook(self, fullname: str) -> Callable[[MethodContext], Type] | None:
        return check_get if fullname == "typing.Mapping.get" else None

    def get_function_hook(self, fullname: str) -> Callable[[FunctionContext], Type] | None:
        is_checked = fullname == "infra.validation.schema.from_attributes"
        return check_from_attributes if is_checked else None


def plugin(version: str) -> type[Plugin]:
    return CheckedFields
