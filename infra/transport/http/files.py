"""Static files of web pages, read once and served with a Content-Security-Policy."""

import mimetypes
from collections.abc import Mapping
from pathlib import Path

from infra.core.errors import NotFound
from infra.transport.api.results import RawResponse

HEADERS = {
    "Referrer-Policy": "no-referrer",
    # Always revalidate, so that a page never mixes files from two releases.
    "Cache-Control": "no-cache",
}


def read(folder: Path, policy: str) -> dict[str, RawResponse]:
    """Load all files under `folder` as responses, keyed by relative path.

    `policy` becomes their Content-Security-Policy header.
    """
    headers = {**HEADERS, "Content-Security-Policy": policy}
    return {
        path.relative_to(folder).as_posix(): _read(path, headers)
        for path in sorted(folder.rglob("*"))
        if path.is_file()
    }


def find(files: Mapping[str, RawResponse], name: str) -> RawResponse:
    """Return the named file. Raises NotFound if it does not exist."""
    if name not in files:
        raise NotFound("The page has no such file.")
    return files[name]


def _read(path: Path, headers: Mapping[str, str]) -> RawResponse:
    content_type = mimetypes.guess_type(path.name)[0] or "application/octet-stream"
    return RawResponse.tagged(
        path.read_bytes(), f"{content_type}; charset=utf-8", headers, compress=True
    )
