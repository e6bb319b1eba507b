"""Renders the public pages. Nothing here knows the visitor, so every page can be cached."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from uuid import UUID

from jinja2 import Environment, FileSystemLoader, StrictUndefined

from infra.contracts.occasions import public_path_of
from infra.contracts.public_pages import (
    PublicActivities,
    PublicActivitiesRequest,
    PublicActivity,
    PublicDetails,
    PublicDetailsRequest,
)
from infra.core.errors import NotFound
from infra.formats.markdown import format_links
from infra.localisation import clock
from infra.localisation.country.phones import describe_formats
from infra.localisation.texts import ADDRESSES, CATALOGUES
from infra.localisation.texts.sorting import name_key
from infra.programme.current import PROGRAMME
from infra.programme.retention import RETENTION
from infra.programme.tree import ROOT, Node, Tree
from services.access.pages import covers, files
from services.access.pages.branding import OrganisationResponse
from services.access.pages.tints import text_colour_on
from services.access.public_pages.wording import Wording

NO_SUCH_PAGE = "There is no such page."
FIRST_MILESTONE = 50


@dataclass(frozen=True)
class Html:
    """A rendered page. The content security policy must allow `style`, its inline CSS."""

    text: str
    style: str
    status: int


@dataclass(frozen=True, kw_only=True)
class Renderer:
    """Renders pages in one language. The two `ask_` functions return None if a service is down.

    `site` is the installation's URL. `preview_wording` words the tags for link previews.
    """

    wording: Wording
    preview_wording: Wording
    tree: Tree
    organisation: OrganisationResponse
    site: str
    web_files: files.WebFiles
    ask_campaign: Callable[[PublicActivitiesRequest], PublicActivities | None]
    ask_membership: Callable[[PublicDetailsRequest], PublicDetails | None]

    def render_choice(self) -> Html:
        return self._render("choice")

    def render_branch(self, branch: Node) -> Html:
        found = self.ask_campaign(PublicActivitiesRequest(unit=branch.code))
        # The template tells an empty calendar ([]) from one that could not be fetched (None).
        activities = None if found is None else found.items
        details = self._ask_details(branch, activities or [])
        return self._render("branch", branch, details, activities=activities)

    def render_activity(self, branch: Node | None, activity_id: UUID) -> Html:
        found = self.ask_campaign(PublicActivitiesRequest(activity_id=activity_id))
        if found is None:  # Campaign is down.
            return self._render_unavailable()
        if not found.items:
            raise NotFound(NO_SUCH_PAGE)
        [activity] = found.items
        branch = branch or find_branch(self.tree, activity.unit)
        details = self._ask_details(branch, found.items)
        return self._render("activity", branch, details, activity=activity)

    def render_petition(self, petition_id: UUID) -> Html:
        details = self.ask_membership(PublicDetailsRequest(petition_id=petition_id))
        if details is None:  # Membership is down.
            return self._render_unavailable()
        if not details.petitions:
            raise NotFound(NO_SUCH_PAGE)
        [petition] = details.petitions
        branch = find_branch(self.tree, petition.unit)
        activity = self._ask_next_activity(branch) if branch else None
        return self._render("petition", branch, details, petition=petition, activity=activity)

    def render_join(self, branch: Node | None) -> Html:
        return self._render("join", branch, self._ask_details(branch, []))

    def _ask_details(
        self, branch: Node | None, activities: list[PublicActivity]
    ) -> PublicDetails | None:
        leader_ids = [activity.leader_id for activity in activities if activity.leader_id]
        unit = branch.code if branch else ROOT
        return self.ask_membership(PublicDetailsRequest(unit=unit, leader_ids=leader_ids))

    def _ask_next_activity(self, branch: Node) -> PublicActivity | None:
        found = self.ask_campaign(PublicActivitiesRequest(unit=branch.code))
        return found.items[0] if found and found.items else None

    def _render_unavailable(self) -> Html:
        return self._render("away", status=503)

    def render_missing(self) -> Html:
        return self._render("missing", status=404)

    def _render(
        self,
        name: str,
        branch: Node | None = None,
        details: PublicDetails | None = None,
        status: int = 200,
        **content: object,
    ) -> Html:
        branches = [unit for unit in self.tree if unit.kind == "branch" and unit.open]
        assets = f"/web/@{self.web_files.version}"
        style = _build_style(self.web_files, self.organisation.colour, assets)
        template = _load_templates().get_template(f"{name}.html")
        # A template sees this renderer's fields, the page's `content`, and the values below.
        context = dict(
            vars(self) | content,
            assets=assets,
            style=style,
            t=self.wording.text,
            branch=branch,
            branches=sorted(branches, key=lambda listed_branch: name_key(listed_branch.name)),
            details=details or PublicDetails(),
            has_details=details is not None,
        )
        if self.preview_wording.language != self.wording.language:
            # Each template stores the tags for link previews in its variable `preview`. Run it once
            # in the preview's language, and keep only that variable.
            reworded = context | {"wording": self.preview_wording, "t": self.preview_wording.text}
            context["translated_preview"] = vars(template.make_module(reworded))["preview"]
        return Html(template.render(context), style, status)


def _build_style(web_files: files.WebFiles, colour: str, assets: str) -> str:
    """Return all CSS of a page. It is inlined, because a slow network makes a round trip costly."""
    sheets = (web_files.find_file(name) for name in ("ui/theme.css", "public/public.css"))
    style = "".join(map(files.text_of, sheets)).replace('url("../', f'url("{assets}/')
    return f"{style}:root {{ --brand: {colour}; --on-brand: {text_colour_on(colour)}; }}"


def find_unit(tree: Tree, code: str) -> Node | None:
    """Return a unit, also if its code was typed in another case or lost its leading zero."""
    alike = (unit for unit in tree if unit.code.lower() in (code.lower(), f"0{code}"))
    return tree.get(code) or next(alike, None)


def find_branch(tree: Tree, code: str) -> Node | None:
    """Return the open branch that a unit is or belongs to, if there is one."""
    unit = find_unit(tree, code)
    if not unit:
        return None
    for path_code in tree.path(unit.code):
        node = tree.get(path_code)
        if node and node.kind == "branch" and node.open:
            return node
    return None


def next_milestone(count: int) -> int:
    """Return the round number that a petition's bar fills towards: 50, 100, 250, 500, 1000 …"""
    if count < FIRST_MILESTONE:
        return FIRST_MILESTONE
    next_power_of_ten: int = 10 ** len(str(count))
    milestones = (next_power_of_ten // 4, next_power_of_ten // 2, next_power_of_ten)
    return min(milestone for milestone in milestones if milestone > count)


@cache
def _load_templates() -> Environment:
    environment = Environment(
        loader=FileSystemLoader(Path(__file__).parent / "templates"),
        autoescape=True,
        undefined=StrictUndefined,
        auto_reload=False,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.globals.update(
        icons=covers.read_icons(),
        phone_example=describe_formats()["example"],
        programme=PROGRAMME,
        addresses=ADDRESSES,
        catalogues=CATALOGUES,
        retention=RETENTION,
        covers=covers,
        today=clock.today,
        public_path_of=public_path_of,
        next_milestone=next_milestone,
        format_links=format_links,
    )
    return environment
