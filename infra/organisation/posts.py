"""The programme's posts that give rights. Each applies to its unit and the units below."""

from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import LEADERSHIP

POSTS = tuple(key for key, post in PROGRAMME.posts.items() if post.areas)

LEADERS = PROGRAMME.posts_with(LEADERSHIP)
"""The posts that appoint. Their holders are peers, whom the code calls chairs."""

FIRST_LEADER = LEADERS[0]
"""The post that `samtal setup` gives."""
