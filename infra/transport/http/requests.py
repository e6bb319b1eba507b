"""Reads bodies, query strings and headers of requests."""

from ipaddress import IPv6Address, IPv6Network, ip_address
from urllib.parse import parse_qsl

from werkzeug.wrappers import Request

from infra.core.errors import Malformed, Unsupported, invalid
from infra.transport.api.declaration import Route, check_size
from infra.validation.fields import safe_field_name

MAX_FORM_BYTES = 4000


def expected_size(request: Request, route: Route) -> int:
    """Return the body's size in bytes, or the route's limit if it is chunked.

    Raises TooLarge if the size exceeds the limit, with the message `too_large` if the body's class
    has one. Raises Unsupported if the body is compressed or is not JSON.
    """
    is_chunked = "Transfer-Encoding" in request.headers
    size = route.max_body if is_chunked else request.content_length or 0
    check_size(size, route.max_body, getattr(route.body, "too_large", None))
    is_compressed = request.headers.get("Content-Encoding", "").lower() not in ("", "identity")
    if size and (request.mimetype != "application/json" or is_compressed):
        raise Unsupported("The body must be application/json, without compression.")
    return size


def read_body(request: Request, limit: int) -> bytes:
    """Read a body of at most `limit` bytes."""
    try:
        # A chunked body has no length, so reading stops one byte above the limit.
        body = request.stream.read(limit + 1)
    except (OSError, ValueError) as error:
        # eventlet raises ValueError for a malformed chunk.
        raise Malformed("The body is incomplete, or its chunks are malformed.") from error
    check_size(len(body), limit)
    if len(body) < (request.content_length or 0):
        raise Malformed("The body is shorter than its Content-Length. Send it again.")
    return body


def read_parameters(request: Request) -> dict[str, str]:
    """Return the URL-encoded form of a POST, or else the query."""
    if request.method != "POST":
        return request.args.to_dict()
    return dict(parse_qsl(read_body(request, MAX_FORM_BYTES).decode(errors="replace")))


def single_values(request: Request) -> dict[str, str]:
    """Return the query parameters as a dict. Raises Invalid if one is repeated."""
    for name, values in request.args.lists():
        if len(values) > 1:
            raise invalid(safe_field_name(name), "Send it once.")
    return request.args.to_dict()


def decoded_headers(request: Request) -> dict[str, str]:
    """Return the headers by their names in lower case."""
    return {name.lower(): _decode(value) for name, value in request.headers}


def client_address(request: Request) -> str:
    """Return the client's IPv4 address, or for IPv6 the /56 network that it belongs to.

    A request from an IP address that is not public is assumed to come through a proxy, so the last
    X-Forwarded-For entry is used. That includes 100.64.0.0/10, which some clusters give their pods.
    """
    try:
        address = ip_address(request.remote_addr or "")
        forwarded = request.headers.get("X-Forwarded-For")
        if forwarded and not address.is_global:
            address = ip_address(forwarded.rpartition(",")[2].strip())
    except ValueError:
        return ""
    if isinstance(address, IPv6Address):
        return str(address.ipv4_mapped or IPv6Network((int(address), 56), strict=False))
    return str(address)


def _decode(header: str) -> str:
    """Re-decode a header value as UTF-8 if possible. WSGI decodes all headers as Latin-1."""
    try:
        return header.encode("latin-1").decode()
    except UnicodeError:
        return header
