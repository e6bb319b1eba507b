from uuid import UUID

from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.errors import invalid
from infra.formats.ical import CONTENT_TYPE, render
from infra.http import Created, Raw, route
from infra.organisation.tree import ROOT, Tree
from infra.service import Service
from infra.validation.query_strings import Paging, UnitPageQuery, UnitQuery
from infra.validation.schema import from_attributes
from services.campaign.yearly_plan import (
    calendars,
    conferences,
    queries,
    schemas,
    templates,
    use_cases,
)
from services.campaign.yearly_plan.adaptations import adapt_entry, entry_for_unit, plan_for_unit
from services.campaign.yearly_plan.calendars import (
    CalendarKey,
    check_key,
    create_key,
    list_keys,
    revoke_key,
)
from services.campaign.yearly_plan.models import Wheel, WheelAdaptation, WheelEntry
from services.campaign.yearly_plan.queries import wheel_progress
from services.campaign.yearly_plan.templates import (
    ReviewRequest,
    ReviewResponse,
    ShareRequest,
    Template,
    TemplateListed,
    TemplateQuery,
    TemplateRequest,
    TemplateResponse,
    TemplateReview,
    TemplatesQuery,
    TemplateVersion,
    TemplateWhole,
    VersionRequest,
    VersionResponse,
    describe_template,
    describe_with_versions,
    list_reviews,
    review_template,
    with_grades,
)
from services.campaign.yearly_plan.use_cases import add_entry, change_entry, copy_wheel


class YearlyPlanEntrypoints(Service):
    @route("POST", "/wheels", "campaign:write", response=schemas.WheelResponse)
    def plan_wheel(self, body: schemas.WheelRequest) -> Created[Wheel]:
        """Create a draft yearly plan (wheel)."""
        return self.create(use_cases.plan_wheel, body)

    @route("GET", "/wheels", "campaign:read", response=schemas.WheelResponse)
    def list_wheels(self, query: UnitPageQuery) -> Page[Wheel]:
        """List the yearly plans of a unit, its ancestors and descendants, latest first."""
        with self.read_only_in(query.unit) as (session, tree):
            own = self.caller.unit
            # Child units take part in planning, so they can see their parent's drafts.
            drafts_of = None if own == ROOT else [*tree.subtree(own), *tree.path(own)[1:2]]
            return queries.list_wheels(session, tree, query, drafts_of)

    @route("GET", "/wheels/<uuid:wheel_id>", "campaign:read")
    def get_wheel(self, wheel_id: UUID, query: schemas.WheelQuery) -> schemas.WheelWhole:
        """Show a yearly plan and its entries, with the overrides of `unit` if it is given."""
        with self.database.read_only() as session:
            tree, wheel, unit = self._read_wheel(session, wheel_id, query.unit)
            entries = plan_for_unit(session, tree, wheel, unit)
        return from_attributes(schemas.WheelWhole, wheel, entries=entries)

    @route(
        "POST", "/wheels/<uuid:wheel_id>/publish", "campaign:write", response=schemas.WheelResponse
    )
    def publish_wheel(self, wheel_id: UUID, body: schemas.PublishRequest) -> Wheel:
        """Publish a yearly plan, making it visible to the units that it covers."""
        with self.database.transaction() as session:
            self._lock_wheel(session, wheel_id)
            return use_cases.publish_wheel(session, wheel_id)

    @route("POST", "/wheels/<uuid:wheel_id>/next", "campaign:write", response=schemas.WheelResponse)
    def plan_next_wheel(self, wheel_id: UUID, body: schemas.NextWheelRequest) -> Created[Wheel]:
        """Copy a yearly plan and its entries to a later period."""
        with self.database.transaction() as session:
            tree, _ = self._lock_wheel(session, wheel_id)
            return Created(*copy_wheel(session, tree, wheel_id, body))

    @route(
        "POST", "/wheels/<uuid:wheel_id>/entries", "campaign:write", response=schemas.EntryResponse
    )
    def add_wheel_entry(self, wheel_id: UUID, body: schemas.EntryRequest) -> Created[WheelEntry]:
        """Add an entry to a yearly plan, which can be a draft or published."""
        with self.database.transaction() as session:
            tree, _ = self._lock_wheel(session, wheel_id)
            return Created(*add_entry(session, tree, wheel_id, body))

    @route("GET", "/wheels/<uuid:wheel_id>/entries/<uuid:entry_id>", "campaign:read")
    def get_wheel_entry(
        self, wheel_id: UUID, entry_id: UUID, query: schemas.WheelQuery
    ) -> schemas.EntryWhole:
        """Show a plan entry and its material, with the overrides of `unit` if it is given."""
        with self.database.read_only() as session:
            tree, wheel, unit = self._read_wheel(session, wheel_id, query.unit)
            entry = queries.get_entry(session, wheel_id, entry_id)
            return entry_for_unit(session, tree, wheel, entry, unit)

    @route(
        "PATCH",
        "/wheels/<uuid:wheel_id>/entries/<uuid:entry_id>",
        "campaign:write",
        response=schemas.EntryResponse,
    )
    def change_wheel_entry(
        self, wheel_id: UUID, entry_id: UUID, body: schemas.EntryChange
    ) -> WheelEntry:
        """Change, withdraw or restore an entry. It keeps its activities and adaptations."""
        with self.database.transaction() as session:
            _, wheel = self._lock_wheel(session, wheel_id)
            return change_entry(session, wheel, entry_id, body)

    @route(
        "PUT",
        "/wheels/<uuid:wheel_id>/entries/<uuid:entry_id>/adaptations/<unit>",
        "campaign:write",
        response=schemas.AdaptationResponse,
    )
    def adapt_wheel_entry(
        self, wheel_id: UUID, entry_id: UUID, unit: str, body: schemas.AdaptationRequest
    ) -> WheelAdaptation:
        """Create or replace a unit's own version of an entry in a yearly plan."""
        with self.transaction_in(unit) as (session, tree):
            wheel = get_row(session, Wheel, wheel_id)
            return adapt_entry(session, tree, wheel, entry_id, unit, body)

    @route("GET", "/wheels/<uuid:wheel_id>/adoption", "campaign:read")
    def get_wheel_adoption(
        self, wheel_id: UUID, query: schemas.WheelQuery
    ) -> schemas.AdoptionResponse:
        """Show how far a unit and its child units have carried out a yearly plan."""
        with self.database.read_only() as session:
            tree, wheel, unit = self._read_wheel(session, wheel_id, query.unit)
            return wheel_progress(session, tree, wheel_id, unit or wheel.unit)

    @route("POST", "/templates", "campaign:write")
    def add_template(self, body: TemplateRequest) -> Created[TemplateResponse]:
        """Create a template."""
        with self.transaction_in(body.unit) as (session, tree):
            template, new = templates.add_template(session, tree, body)
            return Created(describe_template(session, template), new)

    @route(
        "POST", "/templates/<uuid:template_id>/versions", "campaign:write", response=VersionResponse
    )
    def add_template_version(
        self, template_id: UUID, body: VersionRequest
    ) -> Created[TemplateVersion]:
        """Add a version to a template."""
        with self.database.transaction() as session:
            self.get_reachable(session, Template, template_id, lock=True)
            return Created(*templates.add_version(session, template_id, body))

    @route("POST", "/templates/<uuid:template_id>/share", "campaign:write")
    def share_template(self, template_id: UUID, body: ShareRequest) -> TemplateResponse:
        """Let every unit see and use a template."""
        with self.database.transaction() as session:
            self.get_reachable(session, Template, template_id, lock=True)
            return describe_template(session, templates.share_template(session, template_id))

    @route("POST", "/templates/<uuid:template_id>/unshare", "campaign:write")
    def unshare_template(self, template_id: UUID, body: ShareRequest) -> TemplateResponse:
        """Stop sharing a template. Yearly plans that already use it are not affected."""
        with self.database.transaction() as session:
            self.get_reachable(session, Template, template_id, lock=True)
            return describe_template(session, templates.unshare_template(session, template_id))

    @route("GET", "/templates", "campaign:read")
    def list_templates(self, query: TemplatesQuery) -> Page[TemplateListed]:
        """List the templates visible to a unit, newest first."""
        with self.read_only_in(query.unit) as (session, tree):
            page = templates.list_templates(session, tree, query)
            items = with_grades(session, page.items)
        return Page(items, page.next)

    @route("GET", "/templates/<uuid:template_id>", "campaign:read")
    def get_template(self, template_id: UUID, query: TemplateQuery) -> TemplateWhole:
        """Show a template with its material and its versions."""
        with self.database.read_only() as session:
            template = get_row(session, Template, template_id)
            template.must_be_visible_to(self.units.tree(session), self.caller.unit)
            return describe_with_versions(session, template, query.version)

    @route(
        "POST", "/templates/<uuid:template_id>/reviews", "campaign:write", response=ReviewResponse
    )
    def review_template(self, template_id: UUID, body: ReviewRequest) -> TemplateReview:
        """Store a unit's review of a template version, replacing any earlier review."""
        with self.transaction_in(body.unit) as (session, tree):
            template = get_row(session, Template, template_id)
            return review_template(session, tree, template, body)

    @route("GET", "/templates/<uuid:template_id>/reviews", "campaign:read", response=ReviewResponse)
    def list_template_reviews(self, template_id: UUID, query: Paging) -> Page[TemplateReview]:
        """List a template's reviews, latest version first."""
        with self.database.read_only() as session:
            template = get_row(session, Template, template_id)
            template.must_be_visible_to(self.units.tree(session), self.caller.unit)
            return list_reviews(session, template_id, query)

    @route("POST", "/conferences/<uuid:activity_id>/attendance", "campaign:write")
    def attend_conference(
        self, activity_id: UUID, body: conferences.ConferenceRequest
    ) -> conferences.ConferenceAttendanceResponse:
        """Record the branches and districts that attended a conference."""
        with self.database.transaction() as session:
            tree = self.units.tree(session)
            for unit in body.units:
                self.caller.must_reach(tree, unit)
            activity = conferences.attend_conference(
                session, tree, activity_id, body.units, by_party=self.caller.unit == ROOT
            )
        return conferences.ConferenceAttendanceResponse(
            units=body.units, activity_id=activity.id, held_on=activity.held_on
        )

    @route("GET", "/conferences/<int:year>", "campaign:read")
    def get_conference(self, year: int, query: UnitQuery) -> conferences.ConferenceResponse:
        """Show a year's conference, with attendance for a unit and all units below it."""
        with self.read_only_in(query.unit) as (session, tree):
            return conferences.conference_of_year(session, tree, year, query.unit)

    @route("GET", "/units/<code>/calendar.ics", "campaign:read", keyed=True)
    def get_unit_calendar(self, code: str, query: calendars.CalendarQuery) -> Raw:
        """Get a unit's calendar in iCalendar format."""
        with self.database.read_only() as session:
            tree = self.units.tree(session)
            if query.key is None:
                self.caller.must_reach(tree, code)
            else:
                check_key(session, query.key, code)
            name = tree.check_known(code, "code").name
            occasions = calendars.calendar_entries(
                session, tree, code, self.settings.public_address
            )
        text = render(code, name, clock.today(), occasions)
        return Raw.tagged(text, CONTENT_TYPE)

    @route("POST", "/units/<code>/calendar", "campaign:write")
    def create_calendar_key(
        self, code: str, body: calendars.CalendarKeyRequest
    ) -> Created[calendars.CalendarKeyMade]:
        """Create a key for a unit's calendar. The URL with the key is returned only once."""
        with self.database.transaction() as session:
            tree = self.units.tree(session)
            self.caller.must_reach(tree, code)
            creator = self.caller.person.member_id if self.caller.person else None
            calendar_key, key = create_key(session, tree, code, body.id, creator)
        address = None if key is None else f"/campaign/units/{code}/calendar.ics?key={key}"
        return Created(
            from_attributes(calendars.CalendarKeyMade, calendar_key, address=address),
            key is not None,
        )

    @route("GET", "/calendars", "campaign:read", response=calendars.CalendarKeyResponse)
    def list_calendar_keys(self, query: UnitPageQuery) -> Page[CalendarKey]:
        """List the calendar keys of a unit and all units below it."""
        return self.list_page(list_keys, query)

    @route(
        "POST",
        "/calendars/<uuid:calendar_id>/revoke",
        "campaign:write",
        response=calendars.CalendarKeyResponse,
    )
    def revoke_calendar_key(self, calendar_id: UUID, body: calendars.RevokeRequest) -> CalendarKey:
        """Revoke a calendar key."""
        with self.database.transaction() as session:
            self.get_reachable(session, CalendarKey, calendar_id, lock=True)
            return revoke_key(session, calendar_id)

    def _lock_wheel(self, session: Session, wheel_id: UUID) -> tuple[Tree, Wheel]:
        wheel = get_row(session, Wheel, wheel_id, lock=True)
        return self.authorise_unit(session, wheel.unit), wheel

    def _read_wheel(
        self, session: Session, wheel_id: UUID, unit: str | None
    ) -> tuple[Tree, Wheel, str | None]:
        """Load a yearly plan and check that the caller may read it.

        Returns the unit tree, the plan, and the code of the unit whose overrides to apply. The code
        is None if the plan is to be shown without overrides.

        A draft can be read by callers with access to the unit that owns the plan, and by that
        unit's direct children.
        """
        tree, wheel = self.units.tree(session), get_row(session, Wheel, wheel_id)
        own = self.caller.unit
        if wheel.published_at is None and tree.path(own)[1:2] != (wheel.unit,):
            self.caller.must_reach(tree, wheel.unit)
        if unit is None and not self.caller.reaches(tree, wheel.unit):
            unit = own
        if unit is not None:
            self.authorise_unit(session, unit)
            if not tree.within(unit, wheel.unit):
                raise invalid(
                    "unit",
                    "The wheel does not include the unit. Use its own unit, or one below it.",
                )
        return tree, wheel, unit
