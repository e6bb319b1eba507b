"""The routes of the public pages, which are rendered on the server and cached for a few seconds.

Every route calls `_serve`. There, `choose_page` turns the URL into a PageKey, which is a method of
Renderer with its arguments. The key says how to render the page, and finds it in the cache.
"""

import re
from base64 import b64encode
from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import partial
from hashlib import sha256
from typing import Annotated

from infra.contracts.call import Call, Request, Response
from infra.contracts.public_pages import (
    GET_PUBLIC_DETAILS,
    LIST_PUBLIC_ACTIVITIES,
)
from infra.core.errors import NotFound, Problem
from infra.localisation.texts import ADDRESSES
from infra.service import Service, Shared, http
from infra.transport.http import RawResponse
from infra.transport.rpc.client import RpcClient
from infra.validation.fields import Text
from services.access.pages import files
from services.access.pages.branding import read_organisation
from services.access.public_pages.cache import PageCache
from services.access.public_pages.page_choice import MISSING, PageKey, choose_page
from services.access.public_pages.rendering import Renderer
from services.access.public_pages.wording import Wording, choose_language, choose_preview_language

CALL_TIMEOUT_SECONDS = 4.0
"""How long a page waits for a service, before it is shown without that service's part."""

SEGMENTS = re.compile(r"([\w-]{0,100})(?:/([\w-]{1,100}))?")
"""Matches up to two segments of a path, without the punctuation that mail programs add to a link.

It matches any text, and a missing segment is "". For example, `1280/abc).` gives ("1280", "abc"),
and `1280` gives ("1280", "").
"""


@dataclass(frozen=True, kw_only=True)
class PageHeaders:
    languages: Annotated[str, Text(0, 2000, data_key="Accept-Language")] = ""


class PublicPageEntrypoints(Service):
    page_cache = Shared(lambda _: PageCache[RawResponse]())
    page_rpc = RpcClient(CALL_TIMEOUT_SECONDS)

    def invalidate_caches(self) -> None:
        """Drop the cached pages. The base class calls this when a client asks for `/freshness`."""
        self.page_cache.clear()

    @http("GET", ADDRESSES["meet"], None, logs_only_failures=True)
    def show_branch_choice(
        self, headers: PageHeaders, parameters: Mapping[str, str]
    ) -> RawResponse:
        """The page on which a visitor chooses a branch."""
        return self._serve("meet", "", headers, parameters)

    @http("GET", f"{ADDRESSES['meet']}/<path:name>", None, logs_only_failures=True)
    def show_branch(
        self, name: str, headers: PageHeaders, parameters: Mapping[str, str]
    ) -> RawResponse:
        """The page of a branch, or of an open activity if its id follows the unit's code."""
        return self._serve("meet", name, headers, parameters)

    @http("GET", f"{ADDRESSES['petition']}/<path:name>", None, logs_only_failures=True)
    def show_petition(
        self, name: str, headers: PageHeaders, parameters: Mapping[str, str]
    ) -> RawResponse:
        """The page of a petition."""
        return self._serve("petition", name, headers, parameters)

    @http("GET", ADDRESSES["join"], None, logs_only_failures=True)
    def show_joining(self, headers: PageHeaders, parameters: Mapping[str, str]) -> RawResponse:
        """The form for joining."""
        return self._serve("join", "", headers, parameters)

    @http("GET", f"{ADDRESSES['join']}/<path:name>", None, logs_only_failures=True)
    def show_joining_in_branch(
        self, name: str, headers: PageHeaders, parameters: Mapping[str, str]
    ) -> RawResponse:
        """The form for joining, with a branch chosen."""
        return self._serve("join", name, headers, parameters)

    def _serve(
        self, section: str, path: str, headers: PageHeaders, parameters: Mapping[str, str]
    ) -> RawResponse:
        """Return the page at `path` within `section`, which is `meet`, `petition` or `join`."""
        chosen = parameters.get("lang")
        language = choose_language(chosen, headers.languages)
        # A chat app asks for English when it fetches a link's preview, whoever will read it. The
        # preview's language therefore ignores the request's header.
        preview_language = choose_preview_language(chosen)
        unit_or_petition, activity = SEGMENTS.findall(path)[0]
        with self.database.read_only() as session:
            key = choose_page(self.unit_tree(session), section, unit_or_petition, activity)
        try:
            return self._get_cached(key, language, preview_language)
        except NotFound:  # The activity or petition does not exist.
            return self._get_cached(MISSING, language, preview_language)

    def _get_cached(self, key: PageKey, language: str, preview_language: str) -> RawResponse:
        render = partial(self._render, key, language, preview_language)
        return self.page_cache.get((key, language, preview_language), render)

    def _render(self, key: PageKey, language: str, preview_language: str) -> RawResponse:
        with self.database.read_only() as session:
            tree = self.unit_tree(session)
            organisation = read_organisation(session)
        web_files = files.web_files_of(self.settings)
        renderer = Renderer(
            wording=Wording(language, web_files),
            preview_wording=Wording(preview_language, web_files),
            tree=tree,
            organisation=organisation,
            site=self.settings.site,
            web_files=web_files,
            ask_campaign=lambda request: self._ask(LIST_PUBLIC_ACTIVITIES, request),
            ask_membership=lambda request: self._ask(GET_PUBLIC_DETAILS, request),
        )
        renderer_method, arguments = key
        html = renderer_method(renderer, *arguments)
        # The content security policy must name the hash of the page's inline CSS.
        digest = b64encode(sha256(html.style.encode()).digest()).decode()
        policy = files.POLICY.replace("style-src 'self'", f"style-src 'self' 'sha256-{digest}'")
        headers = {**files.HEADERS, "Content-Security-Policy": policy, "Vary": "Accept-Language"}
        page = RawResponse.tagged(
            html.text.encode(), files.CONTENT_TYPES[".html"], headers, compress=True
        )
        return page if html.status == 200 else replace(page, status=html.status, tag=None)

    def _ask(self, call: Call[Request, Response], request: Request) -> Response | None:
        """Call another service. Returns None if the call fails, which has then been logged."""
        try:
            return self.page_rpc.ask(call, request)
        except Problem:
            return None
