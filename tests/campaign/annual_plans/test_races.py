"""Tests for concurrent changes to templates and annual plans on PostgreSQL."""

from collections.abc import Callable
from dataclasses import replace
from typing import Any
from uuid import uuid4

from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import Database
from infra.database.queries import get_row
from infra.validation.query_strings import UnitPageQuery
from services.campaign.annual_plans.adaptations import adapt_entry, plan_for_unit
from services.campaign.annual_plans.adoption import annual_plan_adoption
from services.campaign.annual_plans.calendars.content import calendar_entries
from services.campaign.annual_plans.calendars.tokens import create_token, list_tokens
from services.campaign.annual_plans.copying import copy_annual_plan
from services.campaign.annual_plans.entries import add_entry
from services.campaign.annual_plans.models import AnnualPlan
from services.campaign.annual_plans.queries import entries_of_annual_plan, list_annual_plans
from services.campaign.annual_plans.templates.models import Template
from services.campaign.annual_plans.templates.queries import grades_of_templates, list_templates
from services.campaign.annual_plans.templates.schemas import ReviewRequest, TemplatesQuery
from services.campaign.annual_plans.templates.use_cases import add_version, review_template
from services.campaign.annual_plans.use_cases import publish_annual_plan
from tests.campaign.factories.annual_plan import (
    adaptation_request,
    entry_request,
    make_annual_plan,
    make_annual_plan_activity,
    make_entry,
    make_template,
    next_annual_plan_request,
    publish,
    unit_tree_of,
    version_request,
    withdraw_entry,
)
from tests.support.concurrency import run_overlapping

Work = Callable[[Session], Any]


def test_concurrent_template_versions_get_consecutive_numbers(postgresql: Database) -> None:
    with postgresql.transaction() as session:
        template_id = make_template(session).id

    titles = ["Bättre", "Bäst"]

    def improve(session: Session) -> int:
        return add_version(
            session,
            get_row(session, Template, template_id, lock=True),
            version_request(title=titles.pop()),
        ).value.version

    assert run_overlapping(postgresql, improve, improve).result() == 3


def test_concurrent_identical_requests_create_one_row(postgresql: Database) -> None:
    with postgresql.transaction() as session:
        plan_id = make_annual_plan(session).id
        template_id = make_template(session).id
    request = entry_request(template_id)
    token_id = uuid4()
    later = next_annual_plan_request(years=1)
    works: list[Work] = [
        lambda session: (
            add_entry(
                session,
                unit_tree_of(session),
                get_row(session, AnnualPlan, plan_id, lock=True),
                request,
            ).is_new
        ),
        lambda session: (
            copy_annual_plan(
                session,
                unit_tree_of(session),
                get_row(session, AnnualPlan, plan_id, lock=True),
                later,
            ).is_new
        ),
        lambda session: (
            create_token(session, unit_tree_of(session), "1280", token_id)[1] is not None
        ),
    ]
    for work in works:
        assert run_overlapping(postgresql, work, work).result() is False
    with postgresql.read_only() as session:
        assert len(entries_of_annual_plan(session, later.id)) == 1


def test_publish_fails_if_last_entry_is_withdrawn_concurrently(postgresql: Database) -> None:
    with postgresql.transaction() as session:
        plan_id = make_annual_plan(session).id
        entry_id = make_entry(session, plan_id).id

    def withdraw(session: Session) -> None:
        get_row(session, AnnualPlan, plan_id, lock=True)
        withdraw_entry(session, plan_id, entry_id)

    later = run_overlapping(
        postgresql,
        withdraw,
        lambda session: publish_annual_plan(
            session, get_row(session, AnnualPlan, plan_id, lock=True)
        ),
    )

    assert isinstance(later.exception(), Conflict)


def test_concurrent_adaptations_get_consecutive_versions(postgresql: Database) -> None:
    with postgresql.transaction() as session:
        plan_id = make_annual_plan(session).id
        entry_id = make_entry(session, plan_id).id
        publish(session, plan_id)

    def adapt(title: str) -> Work:
        def work(session: Session) -> int:
            plan = session.get_one(AnnualPlan, plan_id)
            request = adaptation_request(title=title)
            unit_tree = unit_tree_of(session)
            return adapt_entry(session, unit_tree, plan, entry_id, "1280", request).version

        return work

    assert run_overlapping(postgresql, adapt("Ett"), adapt("Två")).result() == 2


def test_read_queries_work_on_postgresql(postgresql: Database) -> None:
    with postgresql.transaction() as session:
        plan = make_annual_plan(session)
        source_template = make_template(session)
        make_template(session)  # A second template, so that the list has a next page.
        created = make_entry(session, plan.id, template_id=source_template.id)
        publish(session, plan.id)
        make_annual_plan_activity(session, "held", entry_id=created.id)
        unit_tree = unit_tree_of(session)
        tried_on = plan.created_at.date()
        review = ReviewRequest(unit="1280", version=None, grade=2, text=None, tried_on=tried_on)
        for grade in (2, 5):
            review_template(session, unit_tree, source_template, replace(review, grade=grade))

    templates = TemplatesQuery(unit="1280", kind=None, shared=None, limit=1, cursor=None)
    annual_plans = UnitPageQuery(unit="1280", limit=1, cursor=None)
    with postgresql.read_only() as session:
        assert (
            grades_of_templates(session, [source_template.id])[source_template.id]["grade"] == 5.0
        )
        assert annual_plan_adoption(session, unit_tree, plan.id, "skane").activities_held == 1
        (shown,) = plan_for_unit(session, unit_tree, plan, "1280")
        assert shown.held == 1
        assert shown.kind == "theme_meeting"
        assert {created.title, "Skolan på torget"} <= {
            entry.title for entry in calendar_entries(session, unit_tree, "1280")
        }
        listed = list_templates(session, unit_tree, templates)
        assert listed.next is not None
        assert len(list_annual_plans(session, unit_tree, annual_plans, ["1280"]).items) == 1
        list_tokens(session, unit_tree, UnitPageQuery(unit="1280", limit=1, cursor=None))
