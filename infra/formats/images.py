"""Converts an uploaded photograph to JPEG files of fixed sizes, without any of its metadata."""

from collections.abc import Sequence
from contextlib import suppress
from io import BytesIO

from PIL import Image, ImageCms, ImageOps
from PIL.JpegImagePlugin import JpegImageFile
from PIL.PngImagePlugin import PngImageFile
from PIL.WebPImagePlugin import WebPImageFile

FORMATS = [str(image_class.format) for image_class in (JpegImageFile, PngImageFile, WebPImageFile)]
"""Pillow can read dozens of other formats, whose decoders must not see uploaded files."""

MAX_PIXELS = 6_000_000
"""A small file can expand to gigabytes. With this limit, a conversion needs about 70 MB.

The browser shrinks every picture to at most 2400 by 2400 pixels before it sends it.
"""

MAX_WEBP_PIXELS = 3_000_000
"""Pillow holds four copies of a WebP picture's pixels while it decodes them."""

MAX_SIDE = 20_000
"""Each row has a cost of its own, so a narrow picture would need twice as much memory."""

MAX_SCANS = 100
"""A JPEG normally has at most ten scans. Each visits all pixels, and a file can hold thousands."""

START_OF_SCAN = b"\xff\xda"

TOO_MANY_PIXELS = (
    f"Has more than {MAX_PIXELS // 1_000_000} megapixels ({MAX_WEBP_PIXELS // 1_000_000} as WebP), "
    f"or a side over {MAX_SIDE:,} pixels. Send a smaller picture."
)
UNREADABLE = (
    "Not a JPEG, PNG or WebP picture, or damaged. Save it in one of these formats. "
    "SVG is not accepted."
)


class ImageError(Exception):
    """A file cannot be used as a picture. The message gives the remedy."""


def convert_image(file: bytes, sizes: Sequence[tuple[int, int]]) -> list[bytes]:
    """Turn an image upright, crop it around its centre, and return a JPEG for each size in pixels.

    The first size must be the largest. Transparent parts become white. The call can take a second
    and cannot pause, so a service must run it in a native thread. Raises ImageError.
    """
    try:
        with Image.open(BytesIO(file), formats=FORMATS) as image:
            max_pixels = MAX_WEBP_PIXELS if isinstance(image, WebPImageFile) else MAX_PIXELS
            if image.width * image.height > max_pixels or max(image.size) > MAX_SIDE:
                raise ImageError(TOO_MANY_PIXELS)
            if isinstance(image, JpegImageFile) and file.count(START_OF_SCAN) > MAX_SCANS:
                raise ImageError(UNREADABLE)
            ImageOps.exif_transpose(image, in_place=True)
            cropped = _crop_in_srgb(image, sizes[0])
    except Image.DecompressionBombError:
        raise ImageError(TOO_MANY_PIXELS) from None
    except ImageError:
        raise
    except Exception:
        # Pillow's decoders raise many kinds of errors for a damaged file.
        raise ImageError(UNREADABLE) from None
    # Only the pixels are copied to a new image, so no metadata can follow.
    clean = Image.new("RGB", cropped.size, "white")
    clean.paste(cropped, mask=cropped)
    return [_as_jpeg(clean.resize(size)) for size in sizes]


def _crop_in_srgb(image: Image.Image, size: tuple[int, int]) -> Image.Image:
    """Return a cropped RGBA copy in sRGB, which browsers assume for a file without a profile."""
    profile = BytesIO(image.info.get("icc_profile") or b"")
    if image.mode == "I;16":
        # Pillow clips 16-bit greys instead of scaling them, which would make the picture white.
        image = image.point(lambda grey: grey / 257)
    # Converting copies all pixels, even if the mode stays the same.
    is_ready = image.mode == "RGBA" or (
        image.mode in ("RGB", "CMYK") and not image.has_transparency_data
    )
    cropped = ImageOps.fit(image if is_ready else image.convert("RGBA"), size)
    colours = cropped.convert("L") if Image.getmodebase(image.mode) == "L" else cropped
    result = cropped.convert("RGBA")
    # As in a browser, a missing or damaged colour profile leaves the colours as they are.
    with suppress(ImageCms.PyCMSError):
        to_srgb = ImageCms.buildTransform(
            ImageCms.getOpenProfile(profile), ImageCms.createProfile("sRGB"), colours.mode, "RGB"
        )
        return Image.merge("RGBA", (*to_srgb.apply(colours).split(), result.getchannel("A")))
    return result


def _as_jpeg(image: Image.Image) -> bytes:
    file = BytesIO()
    image.save(file, "JPEG", quality=78, progressive=True)
    return file.getvalue()
