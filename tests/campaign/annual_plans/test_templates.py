"""Tests for creating, versioning and sharing templates."""

from dataclasses import replace
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, Invalid, NotFound
from infra.database.queries import get_row
from infra.domain.takedowns import REMOVED
from infra.localisation import clock
from services.campaign.annual_plans.adaptations import entry_for_unit
from services.campaign.annual_plans.templates.models import Template
from services.campaign.annual_plans.templates.queries import list_templates, list_versions
from services.campaign.annual_plans.templates.schemas import (
    LinkToMaterial,
    ReviewRequest,
    TemplatesQuery,
    VersionChange,
)
from services.campaign.annual_plans.templates.use_cases import (
    add_template,
    add_version,
    get_version,
    review_template,
    take_down,
)
from tests.campaign.factories.annual_plan import (
    make_annual_plan,
    make_entry,
    make_template,
    publish,
    template_request,
    unit_tree_of,
    version_request,
)

QUERY = TemplatesQuery(unit="SE", kind=None, shared=None, limit=100, cursor=None)


def template_titles(session: Session, **changes: Any) -> set[str]:
    """Return the titles of the templates that match the query."""
    page = list_templates(session, unit_tree_of(session), replace(QUERY, **changes))
    return {row.title for row in page.items}


@pytest.mark.parametrize(
    "changes", [{"title": "Ett annat"}, {"unit": "1280"}, {"kind": None}, {"links": []}]
)
def test_different_template_with_same_id_raises_conflict(
    session: Session, changes: dict[str, Any]
) -> None:
    request = template_request()
    add_template(session, unit_tree_of(session), request)

    with pytest.raises(Conflict):
        add_template(session, unit_tree_of(session), replace(request, **changes))


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"unit": "nowhere"}, "unit"),
        ({"unit": "ssu"}, "unit"),
        ({"kind": "tea_party"}, "kind"),
    ],
)
def test_validation_error_names_the_invalid_field(
    session: Session, changes: dict[str, Any], field: str
) -> None:
    with pytest.raises(Invalid) as refused:
        make_template(session, **changes)
    assert set(refused.value.errors) == {field}


def test_adding_version_keeps_earlier_versions(session: Session) -> None:
    created = make_template(session)
    request = version_request()

    added = add_version(session, created, request)
    again = add_version(session, created, request)

    assert added.value.version == 2
    assert added.is_new is True
    assert again.value.version == 2
    assert again.is_new is False
    assert created.version == 2
    assert get_version(session, created.id, 1).title == "Öppet möte om skolan"
    assert [row.version for row in list_versions(session, created.id)] == [2, 1]
    assert template_titles(session) == {"Bättre"}


def test_version_keeps_what_the_change_omits(session: Session) -> None:
    template = make_template(session)
    add_version(session, template, VersionChange(material="Nyare text"))

    version = add_version(session, template, VersionChange(title="Bäst")).value

    assert (version.title, version.material) == ("Bäst", "Nyare text")


def test_version_limit_is_enforced(session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("services.campaign.annual_plans.templates.use_cases.MAX_VERSIONS", 2)
    created = make_template(session)
    add_version(session, created, version_request())

    with pytest.raises(Conflict):
        add_version(session, created, version_request(title="Bäst"))


def test_template_is_hidden_from_unrelated_units_until_shared(
    session: Session,
) -> None:
    created = make_template(session, unit="1280", title="Torgmöte")

    for unit in ("SE", "skane", "1280", "1280-rosengard"):
        created.check_visible_to(unit_tree_of(session), unit)
        assert template_titles(session, unit=unit) == {"Torgmöte"}
    for unit in ("1281", "0180", "nowhere", ""):
        with pytest.raises(Forbidden):
            created.check_visible_to(unit_tree_of(session), unit)
    assert template_titles(session, unit="1281") == set()
    assert template_titles(session, shared=True) == set()

    created.share()
    shared = created.shared_at
    session.flush()

    created.share()
    assert created.shared_at == shared
    created.check_visible_to(unit_tree_of(session), "1281")
    assert template_titles(session, unit="1281", shared=True) == {"Torgmöte"}
    assert template_titles(session, unit="1280", shared=False) == set()


def test_unsharing_template_does_not_affect_existing_annual_plan_entries(
    session: Session,
) -> None:
    created = make_template(session, unit="0180", title="Torgmöte")
    created.share()
    plan = make_annual_plan(session, unit="skane")
    existing_entry = make_entry(session, plan.id, template_id=created.id, units=["skane"])

    for _ in range(2):
        created.unshare()
        assert created.shared_at is None
    session.flush()

    assert template_titles(session, unit="skane") == set()
    with pytest.raises(Invalid):
        make_entry(session, plan.id, template_id=created.id, units=["skane"])
    publish(session, plan.id)
    shown = entry_for_unit(session, unit_tree_of(session), plan, existing_entry, "1280")
    assert shown.material == "# Så gör ni\nBjud in grannarna."


def test_template_list_is_filtered_by_kind_and_paginated(session: Session) -> None:
    for number in range(3):
        make_template(session, kind="seminar", title=f"Seminarium {number}")
    make_template(session, kind=None, title="Annat")
    query = replace(QUERY, kind="seminar", limit=2)

    first = list_templates(session, unit_tree_of(session), query)
    rest = list_templates(session, unit_tree_of(session), replace(query, cursor=first.next))

    titles = [row.title for row in (*first.items, *rest.items)]
    assert titles == ["Seminarium 2", "Seminarium 1", "Seminarium 0"]
    assert rest.next is None


@pytest.mark.parametrize(
    ("material", "links", "has_material"),
    [
        (None, [], False),
        (" \n", [], False),
        ("Text", [], True),
        (None, [LinkToMaterial(title="Film", url="https://example.se/f")], True),
    ],
)
def test_template_needs_text_or_link_to_have_material(
    session: Session, material: str | None, links: list[Any], has_material: bool
) -> None:
    created = make_template(session, material=material, links=links)
    assert get_version(session, created.id, 1).has_material is has_material


def test_unknown_id_is_not_found(session: Session) -> None:
    created = make_template(session)
    with pytest.raises(NotFound):
        get_row(session, Template, uuid4())
    with pytest.raises(NotFound):
        get_version(session, created.id, 2)


@pytest.mark.parametrize("part", ["all", "reviews"])
def test_takedown_overwrites_texts_and_keeps_grades(session: Session, part: str) -> None:
    template = make_template(session)
    other = make_template(session)
    add_version(session, template, version_request())
    request = ReviewRequest(unit="SE", grade=2, text="Förtal", tried_on=clock.today())
    reviews = [
        review_template(session, unit_tree_of(session), e, request) for e in (template, other)
    ]

    take_down(session, template, part)

    assert [(review.text, review.grade) for review in reviews] == [(REMOVED, 2), ("Förtal", 2)]
    assert get_version(session, other.id, 1).title != REMOVED
    for version in (get_version(session, template.id, number) for number in (1, 2)):
        assert (version.title == version.material == REMOVED) == (part == "all")
