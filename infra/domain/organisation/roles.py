"""The officer roles, such as chair, that grant permissions in a unit and the units below it."""

from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import LEADERSHIP
from infra.security.caller import Caller

OFFICER_ROLES = tuple(key for key, role in PROGRAMME.roles.items() if role.responsibilities)

LEADERS = PROGRAMME.roles_with(LEADERSHIP)
"""The roles that may appoint officers, such as chair and vice chair."""

FIRST_LEADER = LEADERS[0]
"""The role to which `samtal setup` appoints the first officer."""

BOARD_ROLES = frozenset(key for key, role in PROGRAMME.roles.items() if role.board)


def boards_of_caller(caller: Caller) -> set[str]:
    """Return a set with the caller's unit if they sit on its board, and otherwise an empty set."""
    roles = caller.person.roles if caller.person else ()
    return {caller.unit} if BOARD_ROLES.intersection(roles) else set()
