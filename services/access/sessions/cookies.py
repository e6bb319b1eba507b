from datetime import datetime
from typing import Literal

from werkzeug.http import dump_cookie

from infra import clock
from infra.config import Config

SESSION = "samtal_session"


def set_cookie(
    settings: Config,
    name: str,
    secret: str,
    expires: datetime,
    *,
    path: str = "/access/",
    samesite: Literal["Strict", "Lax"] = "Strict",
) -> dict[str, str]:
    """Return a Set-Cookie header for an HttpOnly cookie limited to this service's path."""
    cookie = dump_cookie(
        name,
        secret,
        max_age=max(0, int((expires - clock.now()).total_seconds())),
        path=path,
        # Embedded mode may have no TLS, and some browsers reject secure cookies without it.
        secure=not settings.embedded or (settings.public_address or "").startswith("https://"),
        httponly=True,
        samesite=samesite,
    )
    return {"Set-Cookie": cookie}
