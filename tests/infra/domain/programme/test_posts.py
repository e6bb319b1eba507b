from dataclasses import replace

import pytest

from infra.domain.programme.checks import find_faults
from infra.domain.programme.current import PROGRAMME
from infra.domain.programme.model import Post
from infra.domain.programme.vocabulary import AREAS
from infra.security.scopes import SCOPES
from services.access.posts.scopes import SCOPES_OF_AREAS


@pytest.mark.parametrize(
    ("key", "spelling"), [("mentor", "guide"), ("elected_post", "guide"), ("cashier", "Kassör")]
)
def test_post_takes_no_key_or_name_of_another_role(key: str, spelling: str) -> None:
    post = Post(name={"sv": "vägvisare", "en": "pathfinder"}, spellings=[spelling])

    faults = find_faults(replace(PROGRAMME, posts={**PROGRAMME.posts, key: post}))

    assert [fault.key for fault in faults] == [f"posts.{key}"]


def test_every_area_grants_known_scopes() -> None:
    assert set(SCOPES_OF_AREAS) == set(AREAS)
    assert set(" ".join(SCOPES_OF_AREAS.values()).split()) <= set(SCOPES)
