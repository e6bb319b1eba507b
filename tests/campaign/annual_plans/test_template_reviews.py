"""Tests for template reviews and grades."""

from dataclasses import replace
from datetime import date, timedelta
from typing import Any

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Forbidden, Invalid
from infra.localisation import clock
from infra.validation.query_strings import Paging
from services.campaign.annual_plans.templates.models import Template
from services.campaign.annual_plans.templates.queries import (
    describe_template,
    describe_with_versions,
    grades_of_templates,
    list_reviews,
)
from services.campaign.annual_plans.templates.schemas import ReviewRequest
from services.campaign.annual_plans.templates.use_cases import add_version, review_template
from tests.campaign.factories.annual_plan import make_template, unit_tree_of, version_request

PAGE = Paging(limit=100, cursor=None)


def review(session: Session, made: Template, **changes: Any) -> int:
    """Review the template and return the reviewed version number."""
    request = ReviewRequest(
        unit="1280", version=None, grade=4, text=None, tried_on=date(2026, 3, 1)
    )
    return review_template(
        session, unit_tree_of(session), made, replace(request, **changes)
    ).version


def test_earlier_review_is_replaced_when_unit_reviews_version_again(session: Session) -> None:
    created = make_template(session)
    review(session, created, grade=1)
    review(session, created, grade=3, text="Bättre andra gången.")
    review(session, created, unit="1281", grade=4)
    add_version(session, created, version_request())

    assert review(session, created, grade=5) == 2
    assert review(session, created, unit="1281", version=1, grade=5) == 1

    listed = list_reviews(session, created.id, PAGE).items
    assert [(row.version, row.unit, row.grade) for row in listed] == [
        (2, "1280", 5),
        (1, "1281", 5),
        (1, "1280", 3),
    ]
    first = list_reviews(session, created.id, replace(PAGE, limit=2))
    rest = list_reviews(session, created.id, replace(PAGE, limit=2, cursor=first.next))
    assert [*first.items, *rest.items] == listed
    whole = describe_with_versions(session, created, None)
    assert whole.grade == 4.33
    assert whole.reviews == 3
    assert whole.version == 2
    assert [(row.version, row.grade) for row in whole.versions] == [(2, 5.0), (1, 4.0)]
    assert describe_template(session, created, 1).title == "Öppet möte om skolan"


def test_new_template_has_no_grade(session: Session) -> None:
    created = make_template(session)
    assert grades_of_templates(session, [created.id]) == {}
    shown = describe_template(session, created)
    assert shown.grade is None
    assert shown.reviews == 0


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"unit": "nowhere"}, "unit"),
        ({"version": 2}, "version"),
        ({"tried_on": clock.today() + timedelta(days=1)}, "tried_on"),
    ],
)
def test_validation_error_names_the_invalid_field(
    session: Session, changes: dict[str, Any], field: str
) -> None:
    created = make_template(session)
    with pytest.raises(Invalid) as refused:
        review(session, created, **changes)
    assert set(refused.value.errors) == {field}


def test_private_template_cannot_be_reviewed_by_another_unit(session: Session) -> None:
    created = make_template(session, unit="1281")
    with pytest.raises(Forbidden):
        review(session, created, unit="1280")
