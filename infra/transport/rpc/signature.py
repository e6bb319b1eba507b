"""Sorts the arguments of an RPC call into the parts of a request: path, query, body and headers."""

from keyword import iskeyword
from typing import Any

from nameko.exceptions import IncorrectSignature

from infra.transport.api.declaration import PATH_VARIABLE, Route
from infra.validation.fields import safe_field_name
from infra.validation.schema import schema_of


class RpcSignature:
    """The arguments that a route takes over RPC.

    The path's values are positional or named. The fields of the query and the body are keyword
    arguments, and so is `headers`. Raises TypeError if two arguments would have the same name.
    """

    def __init__(self, route: Route) -> None:
        self._route = route
        self._positional = [match["name"] for match in PATH_VARIABLE.finditer(route.url)]
        self._part_by_name = {"headers": "headers"}
        for name in self._positional:
            self._declare(name, "path")
        for part, cls in (("query", route.query), ("body", route.body)):
            if cls is not None and not route.ignores_unknown:
                for name, field in schema_of(cls).load_fields.items():
                    self._declare(field.data_key or name, part)

    def _declare(self, name: str, part: str) -> None:
        if name in self._part_by_name:
            raise TypeError(
                f"{self._route.method} {self._route.url} has `{name}` in both its "
                f"{self._part_by_name[name]} and its {part}. Rename one, because an RPC call "
                "passes both as keyword arguments."
            )
        self._part_by_name[name] = part

    def bind(self, args: list[Any], kwargs: dict[str, Any]) -> dict[str, Any]:
        """Return a call's `path`, `query`, `body` and `headers`, without validating their values.

        Raises IncorrectSignature for an unknown or repeated argument.
        """
        parts: dict[str, Any] = {"path": {}, "query": {}, "body": {}, "headers": {}}
        if self._route.ignores_unknown:
            # A call between services has one argument, to which a later release may add fields.
            return parts | {"body": kwargs.get("body", {})}
        if len(args) > len(self._positional):
            raise IncorrectSignature(
                f"Too many positional arguments. Pass {self._describe_keywords()} by keyword."
            )
        parts["path"] = dict(zip(self._positional, args, strict=False))
        for keyword, value in kwargs.items():
            # Python cannot write `from=…`, so `from_` means the same.
            name = keyword[:-1] if keyword.endswith("_") and iskeyword(keyword[:-1]) else keyword
            part = self._part_by_name.get(name)
            if part is None:
                raise IncorrectSignature(
                    f"Unknown argument `{safe_field_name(keyword)}`. "
                    f"The method takes: {', '.join(sorted(self._part_by_name))}."
                )
            if part == "headers":
                parts["headers"] = value
            elif name in parts[part]:
                raise IncorrectSignature(f"The argument `{name}` is given twice. Pass it once.")
            else:
                parts[part][name] = value
        return parts

    def _describe_keywords(self) -> str:
        if not self._positional:
            return "all arguments"
        return f"all arguments except {', '.join(self._positional)}"
