"""The conversion of uploaded pictures."""

import struct
import zlib
from io import BytesIO

import pytest
from PIL import ExifTags, Image, ImageCms

from infra.formats.images import ImageError, convert_image
from tests.support.images import SVG, as_file, plain_file

SIZES = [(120, 60), (60, 30)]

SRGB = ImageCms.ImageCmsProfile(ImageCms.createProfile("sRGB")).tobytes()
RED_AS_BLUE = SRGB.replace(b"rXYZ", b"swap").replace(b"bXYZ", b"rXYZ").replace(b"swap", b"bXYZ")
"""A colour profile in which red and blue have changed places."""


def converted(file: bytes) -> Image.Image:
    return Image.open(BytesIO(convert_image(file, SIZES)[0]))


def rough_colour(image: Image.Image, x: int, y: int) -> list[int]:
    return [round(channel / 255) for channel in image.crop((x, y, x + 1, y + 1)).tobytes()]


def png_that_claims(width: int, height: int) -> bytes:
    file = plain_file()
    header = b"IHDR" + struct.pack(">II", width, height) + file[24:29]
    return file[:12] + header + struct.pack(">I", zlib.crc32(header)) + file[33:]


@pytest.mark.parametrize("file_format", ["JPEG", "PNG", "WEBP"])
def test_picture_is_turned_upright_and_loses_all_metadata(file_format: str) -> None:
    sideways = Image.new("RGB", (60, 120), "blue")
    sideways.paste("red", (0, 0, 60, 60))
    exif = Image.Exif()
    exif[ExifTags.Base.Orientation] = 6
    exif[ExifTags.Base.Artist] = "secret"
    exif.get_ifd(ExifTags.IFD.GPSInfo)[ExifTags.GPS.GPSMapDatum] = "secret"
    others = dict.fromkeys(("comment", "xmp", "icc_profile"), b"secret")

    files = convert_image(as_file(sideways, file_format, exif=exif, **others), SIZES)

    large, small = (Image.open(BytesIO(file)) for file in files)
    assert [large.size, small.size] == SIZES
    assert rough_colour(large, 10, 10) == [0, 0, 1]
    assert rough_colour(large, 110, 10) == [1, 0, 0]
    assert all(name.startswith(("jfif", "progressi")) for name in large.info)
    assert b"secret" not in b"".join(files)


@pytest.mark.parametrize(
    ("file_format", "mode"), [("JPEG", "RGB"), ("WEBP", "RGB"), ("PNG", "RGBA"), ("PNG", "P")]
)
def test_colour_profile_is_applied(file_format: str, mode: str) -> None:
    file = as_file(Image.new(mode, (9, 9), "red"), file_format, icc_profile=RED_AS_BLUE)
    assert rough_colour(converted(file), 0, 0) == [0, 0, 1]


def test_grey_with_sixteen_bits_stays_grey() -> None:
    file = as_file(Image.new("I;16", (9, 9), 128 * 257))
    assert converted(file).getpixel((0, 0)) == (128, 128, 128)


@pytest.mark.parametrize("profile", [None, RED_AS_BLUE], ids=["plain", "profile"])
def test_transparent_parts_become_white(profile: bytes | None) -> None:
    file = as_file(Image.new("RGBA", (9, 9)), icc_profile=profile)
    assert rough_colour(converted(file), 0, 0) == [1, 1, 1]


@pytest.mark.parametrize("size", [(1, 1), (1, 5000), (5000, 1)])
def test_picture_of_any_shape_fills_the_size(size: tuple[int, int]) -> None:
    assert converted(as_file(Image.new("P", size))).size == SIZES[0]


@pytest.mark.parametrize(
    "file",
    [b"", b"%PDF-1.7", SVG, plain_file(file_format="TIFF"), plain_file()[:60]],
    ids=["empty", "pdf", "svg", "tiff", "truncated"],
)
def test_other_files_are_refused_with_a_remedy(file: bytes) -> None:
    with pytest.raises(ImageError, match="Save it in one of these formats"):
        convert_image(file, SIZES)


@pytest.mark.parametrize("size", [(2500, 2401), (60_000, 60_000), (1, 6_000_000)])
def test_decompression_bomb_is_refused_before_it_is_decoded(size: tuple[int, int]) -> None:
    with pytest.raises(ImageError, match="more than 6 megapixels"):
        convert_image(png_that_claims(*size), SIZES)


def test_webp_has_a_lower_limit_because_it_needs_more_memory() -> None:
    file = as_file(Image.new("RGB", (2000, 1501)), "WEBP", lossless=True, method=0)
    with pytest.raises(ImageError, match="3 as WebP"):
        convert_image(file, SIZES)


def test_largest_picture_that_the_browser_sends_is_accepted() -> None:
    assert converted(as_file(Image.new("RGB", (2400, 2400)), "JPEG")).size == SIZES[0]


def test_jpeg_that_repeats_a_scan_to_waste_time_is_refused() -> None:
    file = as_file(Image.new("RGB", (40, 30)), "JPEG", progressive=True)
    assert converted(file).size == SIZES[0]
    last_scan = file[file.rindex(b"\xff\xda") : -2]
    end = file[-2:]
    with pytest.raises(ImageError, match="damaged"):
        convert_image(file[:-2] + last_scan * 100 + end, SIZES)
