"""The programme's posts that give rights. Each applies to its unit and the units below."""

from infra.domain.programme.current import PROGRAMME
from infra.domain.programme.vocabulary import LEADERSHIP
from infra.security.caller import Caller

OFFICER_ROLES = tuple(key for key, role in PROGRAMME.roles.items() if role.responsibilities)

LEADERS = PROGRAMME.roles_with(LEADERSHIP)
"""The posts that appoint. Their holders are peers, whom the code calls chairs."""

FIRST_LEADER = LEADERS[0]
"""The post that `samtal setup` gives."""

BOARD_ROLES = frozenset(key for key, role in PROGRAMME.roles.items() if role.board)


def boards_of_caller(caller: Caller) -> set[str]:
    """Return the token's unit if the token stands for a post on its board."""
    roles = caller.person.roles if caller.person else ()
    return {caller.unit} if BOARD_ROLES.intersection(roles) else set()
