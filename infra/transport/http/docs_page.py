"""The page at a service's `/docs`, which shows its OpenAPI document with Swagger UI."""

import mimetypes
from importlib import resources

from infra.config import SERVICES
from infra.core.errors import NotFound

FILES = resources.files("infra.transport.http")

ASSET_FOLDERS = {
    "swagger-ui.css": "lib/swagger-ui",
    "swagger-ui-bundle.js": "lib/swagger-ui",
    "page.css": "reference",
    "page.js": "reference",
}

PAGE_HEADERS = {
    # Swagger UI needs inline styles, and its icons are data URLs in the style sheet.
    "Content-Security-Policy": (
        "default-src 'self'; script-src 'self'; "
        "style-src 'self' 'unsafe-inline'; img-src 'self' data:; "
        "base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
    ),
    "Referrer-Policy": "no-referrer",
}


def page(service: str) -> bytes:
    """Return the HTML of the service's Swagger UI page."""
    links = "\n".join(f'<a href="/{name}/docs">{name}</a>' for name in SERVICES)
    template = (FILES / "reference/page.html").read_text("utf-8")
    return template.format(service=service, links=links).encode()


def asset(name: str) -> tuple[bytes, str]:
    """Return a file of the page and its content type. Raises NotFound for other names."""
    if name not in ASSET_FOLDERS:
        raise NotFound("The page has no file of this name.")
    content = (FILES / ASSET_FOLDERS[name] / name).read_bytes()
    return content, mimetypes.guess_type(name)[0] or "text/plain"
