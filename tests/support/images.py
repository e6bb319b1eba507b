"""Image files for uploads."""

from base64 import b64encode
from io import BytesIO
from typing import Any

from PIL import Image

SVG = b'<svg xmlns="http://www.w3.org/2000/svg"><script>alert(1)</script></svg>'


def as_file(image: Image.Image, file_format: str = "PNG", **options: Any) -> bytes:
    file = BytesIO()
    image.save(file, file_format, **options)
    return file.getvalue()


def plain_file(colour: str = "red", file_format: str = "PNG") -> bytes:
    return as_file(Image.new("RGB", (40, 30), colour), file_format)


def upload_body(file: bytes | None = None) -> dict[str, Any]:
    return {"alt": "En buss", "image": b64encode(file or plain_file()).decode()}
