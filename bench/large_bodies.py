"""The largest bodies that the services accept, with which `overload` measures their memory."""

import os
from base64 import b64encode
from io import BytesIO

from PIL import Image

from bench.flood import NewRequest, Request
from infra.domain.pictures import MAX_IMAGE_LENGTH
from infra.transport.api.declaration import MAX_BODY, MAX_VALUES
from services.mail.mailings.files import MAX_BYTES

BRANCH = "1280"
CLIENTS = 32
"""As many uploads as the gateway allows from one IP address."""


def list_requests(token: str) -> dict[str, NewRequest]:
    """Return a request for each service. The mailing needs a member of BRANCH to send to."""
    pdf = b"%PDF-1.4\n".ljust(MAX_BYTES, b"0")
    files = [{"name": "plan.pdf", "content": b64encode(pdf).decode()}]
    mailing = {"unit": BRANCH, "text": "Hej", "files": files}
    picture = {"alt": "Noise", "image": b64encode(_largest_picture()).decode()}
    # Items as large as this are rejected, but only after they have been parsed.
    values = MAX_VALUES // 1000 - 3
    batch = {"items": [{"course": ["x" * (MAX_BODY // MAX_VALUES - 3)] * values}] * 1000}
    return {
        "mail": lambda number: Request(
            "mail", "/mailings", mailing | {"subject": f"Plan {number}"}, token
        ),
        "membership": lambda _: Request(
            "membership", f"/units/{BRANCH}/picture", picture, token, "PUT"
        ),
        "training": lambda _: Request("training", "/completions/batch", batch, token),
    }


def _largest_picture() -> bytes:
    file = BytesIO()
    noise = Image.frombytes("RGB", (300, 200), os.urandom(300 * 200 * 3))
    noise.resize((3000, 2000)).save(file, "JPEG")
    return file.getvalue().ljust(MAX_IMAGE_LENGTH * 3 // 4, b"\0")
