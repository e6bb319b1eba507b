"""Authorises a request, and passes the database rows that its URL names to the route's handler.

docs/contributing/add-a-route.md shows how a handler (a service method) declares these arguments.
"""

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from functools import wraps
from inspect import Parameter, Signature, signature
from typing import Annotated, Any, get_args, get_origin, get_type_hints

from sqlalchemy.orm import Session

from infra.database import Base, Created
from infra.database.change_log import Action, recording
from infra.database.queries import get_row
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.transport.api.declaration import PATH_VARIABLE, Route

REQUEST_PARTS = ("body", "query", "headers", "parameters")


def check_reachable(caller: Caller, tree: Tree, row: Any) -> None:
    caller.require_access(tree, row.unit)


def check_related(caller: Caller, tree: Tree, row: Any) -> None:
    """Raise Forbidden unless the row belongs to the caller's unit, or a unit above or below it."""
    if not tree.within(caller.unit, row.unit):
        caller.require_access(tree, row.unit)


UNLOCKED = object()
"""Annotates a route handler's parameter, so that its database row is loaded without a lock."""

LOCKED = object()
"""Annotates the parameter `tree`, so that the unit tree cannot change until the commit."""


@dataclass(frozen=True)
class PathRow:
    """A database row whose id is in a route's URL. `check` raises Forbidden to deny access."""

    variable: str
    model: type[Base]
    check: Callable[[Caller, Tree, Any], None] = check_reachable
    lockable: bool = True

    def load(self, session: Session, request: Mapping[str, Any], *, lock: bool) -> Base:
        lock = lock and self.lockable
        if lock:
            self.model.before_lock(session)
        return get_row(session, self.model, request[self.variable], lock=lock)


class Arguments:
    """Builds the arguments of one route's method from a request.

    Raises TypeError if the route's URL contains an id for which no access check is declared.
    """

    def __init__(self, method: Callable[..., Any], route: Route) -> None:
        self.method = method
        self.route = route
        self.names = list(signature(method).parameters)[1:]
        self.variables = [match["name"] for match in PATH_VARIABLE.finditer(route.url)]
        self.request_names = self.variables + [name for name in self.names if name in REQUEST_PARTS]
        self.rows = _find_rows(method, self.variables)
        self.locks_tree = LOCKED in get_args(
            get_type_hints(method, include_extras=True).get("tree")
        )
        if self.locks_tree and not (route.writes and "session" in self.names):
            raise TypeError(
                f"{method.__name__} locks the tree, so it needs a `session` that writes."
            )
        if self.rows and route.writes and "session" not in self.names:
            raise TypeError(f"Give {method.__name__} a `session`, or its changes are not stored.")
        self.checks_unit = route.scope is not None and "unit" not in route.handler_authorises
        # The scope `ops` needs a party-wide token, which may access every row.
        if route.scope not in (None, "ops"):
            self._check_ids()

    def _check_ids(self) -> None:
        checked = {*self.route.handler_authorises, *(row.variable for row in self.rows.values())}
        for variable in self.variables:
            if variable.endswith("_id") and variable not in checked:
                raise TypeError(
                    f"Nothing authorises {variable} of {self.method.__name__}. Take its row as an "
                    "argument, or check it in the method and name it in `handler_authorises`."
                )

    def wrap(self) -> Callable[..., Any]:
        """Return a wrapper for nameko to call, which authorises the request and runs the method."""
        names = ("self", *self.request_names)
        outer = Signature([Parameter(name, Parameter.POSITIONAL_OR_KEYWORD) for name in names])

        @wraps(self.method)
        def call(*args: Any, **kwargs: Any) -> Any:
            request = outer.bind(*args, **kwargs).arguments
            return self._call(request.pop("self"), request)

        # nameko redacts a worker's arguments by the signature.
        call.__signature__ = outer  # type: ignore[attr-defined]
        return call

    def _call(self, service: Any, request: dict[str, Any]) -> Any:
        if "vault" in self.names:
            # Open the vault before the session, because the first call may start a transaction.
            request["vault"] = service.open_vault()
        action = self._begin_action(service, request)
        with recording(action):
            if "session" in self.names:
                with service.open_session(self.route, request) as session:
                    values = self._authorise(service, session, request, lock=self.route.writes)
                    return self._run(service, values, action)
            if self.rows or "tree" in self.names or self._units(request):
                with service.database.read_only() as session:
                    request = self._authorise(service, session, request, lock=False)
            return self._run(service, request, action)

    def _begin_action(self, service: Any, request: Mapping[str, Any]) -> Action | None:
        """Describe the request for the change log. A volunteer's phone is not recorded."""
        if self.route.change_log_retention is None or service.caller.session:
            return None
        caller = service.caller
        action = Action(self.method.__name__, caller.name, caller.unit, caller.person is not None)
        action.is_routine = self.route.change_log_retention == "short"
        action.unit = next(iter(self._units(request)), request.get("code"))
        # A second id is left out, because it could tie a member to a union's course or meeting.
        first = self.variables[:1]
        rest = self.variables[1:]
        path = [str(request[name]) for name in first + [n for n in rest if not n.endswith("_id")]]
        action.record = "/".join(path) or _id_of(request.get("body"))
        return action

    def _run(self, service: Any, values: Mapping[str, Any], action: Action | None) -> Any:
        """Run the method of an authorised request, and note which unit and record it concerns."""
        if self.route.needs_recent_passkey:
            service.caller.require_recent_auth()
        if action and self.rows and not action.unit:
            unit = getattr(values[next(iter(self.rows))], "unit", None)
            is_own = unit and service.caller.can_access(values["tree"], unit)
            action.unit = unit if is_own else action.who_unit
        result = self.method(service, **{name: values[name] for name in self.names})
        if action:
            stored = result.value if isinstance(result, Created) else result
            action.unit = action.unit or getattr(stored, "unit", getattr(stored, "code", None))
            if not self.variables:
                action.record = _id_of(stored) or action.record
        return result

    def _authorise(
        self, service: Any, session: Session, request: dict[str, Any], *, lock: bool
    ) -> dict[str, Any]:
        """Check access to the units and rows in a request, and return all that was loaded."""
        values = {**request, "session": session}
        units = self._units(request)
        if units or self.rows or "tree" in self.names:
            tree = service.unit_tree(session, lock=self.locks_tree)
            values["tree"] = tree
            for unit in units:
                service.caller.require_access(tree, unit)
                # An unknown `code` is left to the method, which usually responds with 404.
                if unit != request.get("code"):
                    tree.check_known(unit)
            for name, row in self.rows.items():
                values[name] = row.load(session, request, lock=lock)
                row.check(service.caller, tree, values[name])
        return values

    def _units(self, request: Mapping[str, Any]) -> list[str]:
        """Return the unit codes in the path, query and body that need an access check."""
        if not self.checks_unit:
            return []
        units = [request.get("unit"), request.get("code")]
        units += [getattr(request.get(part), "unit", None) for part in ("query", "body")]
        return [unit for unit in units if isinstance(unit, str)]


def _id_of(record: object) -> str | None:
    key = getattr(record, "id", None) or getattr(record, "code", None)
    return str(key) if key else None


def _find_rows(method: Callable[..., Any], variables: Collection[str]) -> dict[str, PathRow]:
    """Find the URL variable with the id for each parameter of `method` that is a database row."""
    hints = get_type_hints(method, include_extras=True)
    rows = {}
    del hints["return"]
    for name, hint in hints.items():
        model, *marks = get_args(hint) if get_origin(hint) is Annotated else (hint,)
        if isinstance(model, type) and issubclass(model, Base):
            matching = [variable for variable in variables if f"{name}_id".endswith(variable)]
            if len(matching) != 1:
                raise TypeError(f"The path of {method.__name__} needs one variable {name}_id.")
            check = next((mark for mark in marks if mark is not UNLOCKED), check_reachable)
            rows[name] = PathRow(matching[0], model, check, lockable=UNLOCKED not in marks)
    return rows
