from dataclasses import replace

import pytest

from infra.domain.organisation.role_scopes import SCOPES_OF_RESPONSIBILITIES
from infra.programme.checks import find_faults
from infra.programme.current import PROGRAMME
from infra.programme.model import Role
from infra.programme.vocabulary import RESPONSIBILITIES
from infra.security.scopes import SCOPES


@pytest.mark.parametrize(
    ("key", "spelling"), [("mentor", "guide"), ("elected_office", "guide"), ("cashier", "Kassör")]
)
def test_role_takes_no_key_or_name_of_another_role(key: str, spelling: str) -> None:
    role = Role(name={"sv": "vägvisare", "en": "pathfinder"}, spellings=[spelling])

    faults = find_faults(replace(PROGRAMME, roles={**PROGRAMME.roles, key: role}))

    assert [fault.key for fault in faults] == [f"roles.{key}"]


def test_every_area_grants_known_scopes() -> None:
    assert set(SCOPES_OF_RESPONSIBILITIES) == set(RESPONSIBILITIES)
    assert set(" ".join(SCOPES_OF_RESPONSIBILITIES.values()).split()) <= set(SCOPES)
