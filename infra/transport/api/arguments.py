"""Authorises a request, and builds the arguments of the route's method.

A method asks for each argument by its name or its type:

- `body`, `query`, `headers`, `parameters`: that part of the request
- the name of a variable in the URL: its value
- `session`: a transaction, which commits if the route writes
- `tree`: the unit tree
- `vault`: the object that encrypts and decrypts personal data
- a parameter whose type is a table's model: the row whose id is in the URL

For example, `PATCH /campaigns/<uuid:campaign_id>` can take `session`, `body` and
`campaign: Campaign`. The campaign is then loaded and locked, and the request is refused unless the
token covers the campaign's unit. The token must also cover any unit that the request itself names:
as `unit` or `code` in the URL, or as `unit` in the query or the body.

docs/contributing/add-a-route.md has a complete example.
"""

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from functools import partial, wraps
from inspect import Parameter, Signature, signature
from typing import Annotated, Any, get_args, get_origin, get_type_hints

from sqlalchemy.orm import Session

from infra.database import Base
from infra.database.change_log import Action, recording
from infra.database.queries import get_row
from infra.programme.tree import Tree
from infra.security import context
from infra.security.caller import Caller
from infra.transport.api import change_entries
from infra.transport.api.declaration import Route
from infra.transport.api.repetitions import Attempt

REQUEST_PARTS = ("body", "query", "headers", "parameters")


def check_reachable(caller: Caller, tree: Tree, row: Any) -> None:
    """Raise Forbidden unless the row belongs to the caller's unit, or a unit below it."""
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
            # A hook with which a model can take other locks first.
            self.model.before_lock(session)
        return get_row(session, self.model, request[self.variable], lock=lock)


class Arguments:
    """Builds the arguments of one route's method from a request.

    Raises TypeError if the route's URL contains an id for which no access check is declared.
    """

    def __init__(self, method: Callable[..., Any], route: Route) -> None:
        self.method = method
        self.route = route
        self.parameter_names = list(signature(method).parameters)[1:]  # Without `self`.
        request_parts = [name for name in self.parameter_names if name in REQUEST_PARTS]
        self.request_names = route.path_variables + request_parts
        """The arguments that come straight from the request. This class adds the others."""
        hints = get_type_hints(method, include_extras=True)
        self.rows = _find_rows(method.__name__, hints, route.path_variables)
        self.locks_tree = LOCKED in get_args(hints.get("tree"))
        self.takes_session = "session" in self.parameter_names
        needs_token = route.scope is not None
        self.checks_unit = needs_token and "unit" not in route.handler_authorises
        # These two checks run at import, so a route that is declared wrongly stops the service.
        self._check_session()
        # The scope `ops` needs a party-wide token, which may access every row.
        if needs_token and route.scope != "ops":
            self._check_ids()

    def _check_session(self) -> None:
        name = self.method.__name__
        if self.locks_tree and not (self.route.writes and self.takes_session):
            raise TypeError(f"{name} locks the tree, so it needs a `session` that writes.")
        if self.route.takes_key and not self.takes_session:
            raise TypeError(f"Give {name} a `session`, because a stable write stores a receipt.")
        if self.rows and self.route.writes and not self.takes_session:
            raise TypeError(f"Give {name} a `session`, or its changes are not stored.")

    def _check_ids(self) -> None:
        checked = {*self.route.handler_authorises, *(row.variable for row in self.rows.values())}
        for variable in self.route.path_variables:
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

        # nameko reads the signature to find the sensitive arguments, which it hides from tracers.
        call.__signature__ = outer  # type: ignore[attr-defined]
        return call

    def _call(self, service: Any, request: dict[str, Any]) -> Any:
        """Authorise a request and run the method, while the change log records what it writes."""
        values = dict(request)
        if "vault" in self.parameter_names:
            # Open the vault before the session, because the first call may start a transaction.
            values["vault"] = service.open_vault()
        attempt = self._begin_attempt(service, request)
        action = self._begin_action(service, request)
        with recording(action):
            if self.takes_session:
                with service.open_session(self.route, values) as session:
                    run = partial(self._run_in, session, service, values, action)
                    return attempt.run_once(session, run) if attempt else run()
            # This method opens its own transactions, so the checks get a short one before it.
            if self._needs_tree(request):
                with service.database.read_only() as session:
                    values |= self._authorise_and_load_rows(service, session, request, lock=False)
            return self._run(service, values, action)

    def _run_in(
        self, session: Session, service: Any, values: Mapping[str, Any], action: Action | None
    ) -> Any:
        rows = self._authorise_and_load_rows(service, session, values, lock=self.route.writes)
        return self._run(service, {**values, **rows, "session": session}, action)

    def _begin_attempt(self, service: Any, request: Mapping[str, Any]) -> Attempt | None:
        """Prepare for a write that has an `Idempotency-Key`. Call this outside a transaction."""
        write = context.current().keyed_write
        if write is None:
            return None
        path_values = {name: request[name] for name in self.route.path_variables}
        return Attempt(service, self.route, write, service.open_receipt_vault(), path_values)

    def _begin_action(self, service: Any, request: Mapping[str, Any]) -> Action | None:
        """Describe the request for the change log, unless the route is not logged there."""
        is_logged = self.route.change_log_retention is not None
        if not is_logged:
            return None
        units = self._units_to_check(request)
        name = self.method.__name__
        return change_entries.begin_action(name, self.route, service.caller, request, units)

    def _authorise_and_load_rows(
        self, service: Any, session: Session, request: Mapping[str, Any], *, lock: bool
    ) -> dict[str, Any]:
        """Check access to a request's units and rows. Returns the tree and the rows, by name."""
        if not self._needs_tree(request):
            return {}
        tree = service.unit_tree(session, lock=self.locks_tree)
        for unit in self._units_to_check(request):
            service.caller.require_access(tree, unit)
            # An unknown unit is invalid (422), except in `/units/<code>`, whose method gives 404.
            is_subject_of_route = unit == request.get("code")
            if not is_subject_of_route:
                tree.check_known(unit)
        loaded = {"tree": tree}
        for name, row in self.rows.items():
            loaded[name] = row.load(session, request, lock=lock)
            row.check(service.caller, tree, loaded[name])
        return loaded

    def _run(self, service: Any, values: Mapping[str, Any], action: Action | None) -> Any:
        """Run the method of an authorised request, and complete its entry in the change log."""
        if self.route.needs_recent_passkey:
            service.caller.require_recent_auth()
        if action and self.rows:
            first_row_name = next(iter(self.rows))
            change_entries.note_row(action, values[first_row_name], service.caller, values["tree"])
        result = self.method(service, **{name: values[name] for name in self.parameter_names})
        if action:
            change_entries.note_result(action, self.route, result)
        return result

    def _needs_tree(self, request: Mapping[str, Any]) -> bool:
        return bool(self._units_to_check(request) or self.rows or "tree" in self.parameter_names)

    def _units_to_check(self, request: Mapping[str, Any]) -> list[str]:
        """Return the unit codes in the path, query and body that need an access check."""
        if not self.checks_unit:
            return []
        units = [request.get("unit"), request.get("code")]
        units += [getattr(request.get(part), "unit", None) for part in ("query", "body")]
        return [unit for unit in units if isinstance(unit, str)]


def _find_rows(
    method_name: str, hints: Mapping[str, Any], variables: Collection[str]
) -> dict[str, PathRow]:
    """Return a PathRow for each parameter whose type is a table's model.

    `Annotated` can add marks to the type: UNLOCKED, and a function that replaces the access check,
    as in `campaign: Annotated[Campaign, check_related]`.
    """
    rows = {}
    for name, hint in hints.items():
        if get_origin(hint) is Annotated:
            model, *marks = get_args(hint)
        else:
            model = hint
            marks = []
        is_row = name != "return" and isinstance(model, type) and issubclass(model, Base)
        if not is_row:
            continue
        variable = _variable_for(name, variables, method_name)
        checks = [mark for mark in marks if mark is not UNLOCKED]
        check = checks[0] if checks else check_reachable
        rows[name] = PathRow(variable, model, check, lockable=UNLOCKED not in marks)
    return rows


def _variable_for(parameter: str, variables: Collection[str], method_name: str) -> str:
    """Return the URL's variable that has the id of a parameter's row.

    The parameter `campaign` uses `campaign_id`. The variable may omit the first words, so that
    `course_session` can use `session_id`.
    """
    full_name = f"{parameter}_id"
    matching = [variable for variable in variables if full_name.endswith(variable)]
    if len(matching) != 1:
        raise TypeError(f"The path of {method_name} needs one variable {full_name}.")
    return matching[0]
