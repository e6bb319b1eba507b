"""Checks the files of a mailing or an invitation, as a guard against mistakes.

The checks catch a wrong file, or a document that happens to contain a macro. They do not stop an
attack, because a script is easy to disguise, and they are no virus scan.
"""

import re
import unicodedata
import zlib
from base64 import b64decode
from codecs import BOM_UTF16_LE
from collections.abc import Sequence
from io import BytesIO
from zipfile import ZIP_DEFLATED, ZIP_STORED, BadZipFile, ZipFile

from infra.core.errors import Invalid, invalid
from infra.core.green_threads import cooperative_yield
from services.mail.mailings.schemas import FileRequest
from services.mail.sending.composing import File

MAX_BYTES = 5_000_000

OFFICE = "application/vnd.openxmlformats-officedocument"
OPEN_DOCUMENT = "application/vnd.oasis.opendocument"
TYPES = {
    "pdf": "application/pdf",
    "docx": f"{OFFICE}.wordprocessingml.document",
    "xlsx": f"{OFFICE}.spreadsheetml.sheet",
    "pptx": f"{OFFICE}.presentationml.presentation",
    "odt": f"{OPEN_DOCUMENT}.text",
    "ods": f"{OPEN_DOCUMENT}.spreadsheet",
    "odp": f"{OPEN_DOCUMENT}.presentation",
    "jpg": "image/jpeg",
    "jpeg": "image/jpeg",
    "png": "image/png",
    "gif": "image/gif",
    "txt": "text/plain",
    "csv": "text/csv",
}
SIGNATURES = {
    "application/pdf": b"%PDF-",
    "image/jpeg": b"\xff\xd8\xff",
    "image/png": b"\x89PNG\r\n\x1a\n",
    "image/gif": b"GIF8",
}
REMEDIES = {
    "size": "The files are larger than 5 MB in all. Make this one smaller, or send a link to it.",
    "type": f"This kind of file could be a program. Save it as one of {', '.join(TYPES)}.",
    "program": "The file holds a macro, a script or a web page. Print it to a PDF, and send that.",
    "content": "The file is empty, locked, or not what its name says. Open it, and save it again.",
}

PDF_SCRIPT = re.compile(rb"/S\s*/(JavaScript|Launch)\b")
TEXT_SCRIPTS = (
    re.compile(r"\A\W*#!"),
    re.compile(r"<(?i:!doctype|html|svg|script)\b"),
    re.compile(r"=\w++\|'"),  # A spreadsheet formula that runs a program: =cmd|'/c calc'!A1
)
"""Patterns that reveal a script in a text file. They are faster apart than as one pattern."""
MACRO_PART = re.compile(r"(?im)vbaProject|macrosheet|activeX|oleObject|^(Basic|Scripts)/.*[^/\n]$")
MAX_MANIFEST_BYTES = 1_000_000
MAX_DIRECTORY_BYTES = 250_000
"""The size limit of an office document's ZIP directory, which allows about 3,000 entries."""


class _PackageFile(BytesIO):
    """An in-memory ZIP file that refuses large reads, so a huge ZIP index cannot stall us."""

    def read(self, size: int | None = -1, /) -> bytes:
        if size and size > MAX_DIRECTORY_BYTES:
            raise BadZipFile
        return super().read(size)


def read_files(requests: Sequence[FileRequest]) -> list[File]:
    """Decode and check the attachments. Raises Invalid, saying which file is refused and why."""
    files: list[File] = []
    for index, request in enumerate(requests):
        cooperative_yield()
        try:
            content = b64decode(request.content, validate=True)
        except ValueError:
            raise invalid(f"files.{index}.content", "Not base64. Encode the file again.") from None
        name = _safe_name(request.name)
        media_type = TYPES.get(name.rpartition(".")[2].lower() if "." in name else "")
        if media_type is None:
            raise _refusal(index, "type")
        files.append(File(name, media_type, content))
        if sum(len(file.content) for file in files) > MAX_BYTES:
            raise _refusal(index, "size")
        if cause := _find_fault(media_type, content):
            raise _refusal(index, cause)
    return files


def _refusal(index: int, cause: str) -> Invalid:
    """Build the error for a rejected file. It omits the file's name, which can be personal data."""
    problem = invalid(f"files.{index}", REMEDIES[cause])
    problem.more["file"] = {"index": index, "cause": cause}
    return problem


def _safe_name(name: str) -> str:
    """Replace the path separators, reserved characters and control characters in a file name."""
    letters = unicodedata.normalize("NFC", name.strip())
    return "".join(e if e.isprintable() and e not in '\\/:*?"<>|' else "_" for e in letters)


def _find_fault(media_type: str, content: bytes) -> str | None:
    if media_type in SIGNATURES:
        is_genuine = content.startswith(SIGNATURES[media_type])
        is_program = media_type == TYPES["pdf"] and bool(PDF_SCRIPT.search(content))
    elif media_type.startswith("text/"):
        text = content.decode("utf-16" if content.startswith(BOM_UTF16_LE) else "utf-8", "replace")
        is_genuine = bool(text) and "\0" not in text and not text.startswith("%PDF-")
        is_program = any(_contains(text, pattern) for pattern in TEXT_SCRIPTS)
    else:
        names, manifest = _read_package(content)
        is_genuine = manifest == media_type or f"{media_type}.main+xml" in manifest
        is_program = bool(MACRO_PART.search(names)) or "macroEnabled.main" in manifest
    if is_program:
        return "program"
    return None if is_genuine else "content"


def _contains(text: str, pattern: re.Pattern[str]) -> bool:
    cooperative_yield()
    return bool(pattern.search(text))


def _read_package(content: bytes) -> tuple[str, str]:
    """Return the file names in a zipped office document, and the text that declares its type."""
    try:
        with ZipFile(_PackageFile(content)) as package:
            names = package.namelist()
            info = package.getinfo("mimetype" if "mimetype" in names else "[Content_Types].xml")
            if info.compress_type not in (ZIP_STORED, ZIP_DEFLATED):
                # Python decompresses the other methods without a size limit.
                return "", ""
            with package.open(info) as part:
                return "\n".join(names), part.read(MAX_MANIFEST_BYTES).decode(errors="replace")
    except (BadZipFile, KeyError, ValueError, RuntimeError, EOFError, OverflowError, zlib.error):
        return "", ""
