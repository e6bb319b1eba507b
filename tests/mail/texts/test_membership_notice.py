"""The mail that tells a member that somebody else has changed their membership."""

from typing import get_args

import pytest

from infra.contracts.mail_requests import MembershipChange
from services.mail.texts.templates import BUILT_IN, render


@pytest.mark.parametrize("language", BUILT_IN)
def test_subject_says_what_changed_but_not_that_the_fee_is_unpaid(language: str) -> None:
    template = BUILT_IN[language]["membership_changed"]
    changes = (*get_args(MembershipChange), "corrected")
    subjects = {change: render(template, {change: True}).subject for change in changes}
    assert subjects.pop("lapsed") == subjects["ended"]
    assert len(set(subjects.values())) == len(subjects) == 4
