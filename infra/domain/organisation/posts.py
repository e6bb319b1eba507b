"""The programme's posts that give rights. Each applies to its unit and the units below."""

from infra.domain.programme.current import PROGRAMME
from infra.domain.programme.vocabulary import LEADERSHIP
from infra.security.caller import Caller

POSTS = tuple(key for key, post in PROGRAMME.posts.items() if post.areas)

LEADERS = PROGRAMME.posts_with(LEADERSHIP)
"""The posts that appoint. Their holders are peers, whom the code calls chairs."""

FIRST_LEADER = LEADERS[0]
"""The post that `samtal setup` gives."""

BOARD_POSTS = frozenset(key for key, post in PROGRAMME.posts.items() if post.board)


def boards_of_caller(caller: Caller) -> set[str]:
    """Return the token's unit if the token stands for a post on its board."""
    posts = caller.person.posts if caller.person else ()
    return {caller.unit} if BOARD_POSTS.intersection(posts) else set()
