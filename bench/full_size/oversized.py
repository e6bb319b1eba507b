"""Times the refusal of files beyond the size limits, from the moment at which they have arrived."""

import io
from base64 import b64encode
from zipfile import ZIP_DEFLATED, ZipFile

from bench.full_size.imports import Registrar
from bench.full_size.installation import Installation
from bench.full_size.meter import MB, measure_job
from infra.domain.file_parts import PART_BYTES


def measure(installation: Installation) -> None:
    """The files are the same whatever the party's size."""
    rows = b"Namn;Ort\n" + b"Bo;Ed\n" * 4_000_000
    measure_refusal(installation, "four million rows of CSV", "medlemmar.csv", rows)
    columns = (b"Namn;" * 100_000 + b"\n") * 50
    measure_refusal(installation, "100,000 columns of CSV", "medlemmar.csv", columns)
    measure_refusal(installation, "a workbook that unpacks to 1 GB", "medlemmar.xlsx", workbook())


def workbook() -> bytes:
    file = io.BytesIO()
    with (
        ZipFile(file, "w", ZIP_DEFLATED) as archive,
        archive.open("xl/worksheets/sheet1.xml", "w") as sheet,
    ):
        for _ in range(1024):
            sheet.write(b" " * MB)
    return file.getvalue()


def measure_refusal(installation: Installation, what: str, name: str, content: bytes) -> None:
    registrar = Registrar(installation.system.services["membership"])
    import_id = registrar.announce(content, name=name)
    *parts, last_part = (
        {"offset": offset, "content": b64encode(content[offset : offset + PART_BYTES]).decode()}
        for offset in range(0, len(content), PART_BYTES)
    )
    for part in parts:
        registrar.call("POST", f"/{import_id}/parts", part)
    with measure_job(installation, f"refusing {what}", "membership"):
        registrar.call("POST", f"/{import_id}/parts", last_part)
        state = registrar.wait(import_id)
    if state["status"] != "failed" or state["problem"]["kind"] != "too_complex":
        raise AssertionError(f"{what}: {state}")
