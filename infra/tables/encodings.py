"""Detects a text file's encoding by looking for the letters of the party's language, such as å."""

import codecs

from charset_normalizer import from_bytes

from infra.localisation.texts import TEXTS
from infra.tables.errors import TableError
from infra.tables.sheets import File

OLD_ENCODINGS = ["cp1252", "mac_roman", "cp850"]
"""Legacy encodings in which Excel saves CSV, for Windows, Macintosh and MS-DOS."""

USUAL_LETTERS = frozenset(TEXTS["letters"] + "\xa0–")
"""Non-ASCII characters expected in the party's main language, such as å, ä and ö.

The non-breaking space and the en dash are included because pasted text often contains them.
"""

MIN_SHARE = 0.9
CHUNK_BYTES = 1 << 20
SAMPLE_BYTES = 1 << 16
MAX_PRINTED_NAMES = 3


def detect_encoding(path: File) -> str:
    """Return the file's encoding. Raises TableError if it is binary or ambiguous."""
    with path.open("rb") as file:
        start = file.read(SAMPLE_BYTES)
    if start.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        return "utf-16"
    if b"\0" in start:
        raise TableError(
            "not_a_table", f"{path.name} is not a table. Save it as CSV, .xlsx or .ods."
        )
    if _is_utf8(path):
        return "utf-8-sig"
    return _choose_old_encoding(path)


def _is_utf8(path: File) -> bool:
    decoder = codecs.getincrementaldecoder("utf-8")()
    try:
        with path.open("rb") as file:
            while chunk := file.read(CHUNK_BYTES):
                decoder.decode(chunk)
            decoder.decode(b"", final=True)
    except UnicodeDecodeError:
        return False
    return True


def _choose_old_encoding(path: File) -> str:
    """Return the legacy encoding that decodes the file to the letters of the party's language.

    Raises TableError unless exactly one encoding fits. The error shows sample words in each
    encoding.
    """
    words = _words_with_old_letters(path)
    sample = b"\n".join(words)
    best = from_bytes(sample, cp_isolation=OLD_ENCODINGS).best()
    readings = {name: sample.decode(name, errors="replace") for name in OLD_ENCODINGS}
    likely = [name for name, text in readings.items() if _share_of_usual(text) >= MIN_SHARE]
    if best is not None and likely == [best.encoding]:
        return best.encoding
    examples = "\n".join(
        f"  {name}: {', '.join(text.splitlines()[:MAX_PRINTED_NAMES])}"
        for name, text in readings.items()
    )
    raise TableError(
        "encoding",
        f"The encoding of {path.name} is not clear. Choose the one in which these words are right, "
        f"or save the file as UTF-8:\n{examples}",
    )


def _words_with_old_letters(path: File) -> list[bytes]:
    """Return a sample of the cells that contain non-ASCII bytes."""
    words: dict[bytes, None] = {}
    size = 0
    with path.open("rb") as file:
        for line in file:
            if not line.isascii():
                for cell in line.translate(bytes.maketrans(b"\t,", b";;")).split(b";"):
                    if not cell.isascii() and cell not in words:
                        words[cell.strip(b' "\r\n')] = None
                        size += len(cell)
            if size > SAMPLE_BYTES:
                break
    return list(words)


def _share_of_usual(text: str) -> float:
    special = [character for character in text if not character.isascii()]
    return sum(character in USUAL_LETTERS for character in special) / max(len(special), 1)
