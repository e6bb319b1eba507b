"""Imports the whole register and a fee file, from the upload until every service is current."""

from dataclasses import dataclass
from typing import Any

from bench.full_size.installation import Installation, poll
from bench.full_size.meter import measure_job
from bench.full_size.people import as_csv, as_workbook, fee_table, register_table
from tests.support.uploads import BUSY, Uploader

IMPORT = "importing the register from CSV"
FEE_FILE = "a fee file for everybody"
PLAIN_SCRIPT = "a plain script that encrypts and loads the same CSV"


@dataclass
class Registrar(Uploader):
    """An uploader who can announce a fee file, and who seldom asks how far an import has come."""

    is_fees_only: bool = False

    def announce(self, content: bytes, unit: str = "SE", name: str = "medlemmar.csv") -> str:
        body = {"unit": unit, "name": name, "size": len(content), "is_fees_only": self.is_fees_only}
        return str(self.call("POST", "", body)["id"])

    def apply(self, import_id: str) -> Any:
        self.call("POST", f"/{import_id}/apply", {"is_year_checked": True})
        return self.wait(import_id)

    def wait(self, import_id: str) -> Any:
        def is_at_rest() -> bool:
            response = self.membership.call("GET", "membership", f"/imports/{import_id}")
            # An overloaded service answers 503, which is no reason to give up on the import.
            return response.status_code != 503 and response.json()["status"] not in BUSY

        poll(is_at_rest)
        return self.call("GET", f"/{import_id}")


def measure(installation: Installation) -> None:
    numbers = range(installation.members)
    register = as_csv(register_table(numbers))
    measure_plain_script(installation, register)
    measure_file(installation, IMPORT, register, "created")
    measure_file(installation, "importing the same file again", register, "unchanged")
    fees = as_csv(fee_table(numbers))
    measure_file(installation, FEE_FILE, fees, "changed", is_fees_only=True)
    workbook = as_workbook(register_table(range(len(numbers), 2 * len(numbers))))
    label = "importing as many new members from xlsx"
    measure_file(installation, label, workbook, "created", name="medlemmar.xlsx")


def measure_plain_script(installation: Installation, register: bytes) -> None:
    file = installation.system.home / "members.csv"
    file.write_bytes(register)
    url = installation.system.databases.url("postgres")
    with measure_job(installation, PLAIN_SCRIPT, "command", has_writes=False) as meter:
        meter.run_command("bench.full_size.plain_import", str(file), url)
    # The services take no part in this job, so their idle polling must not count.
    for service in installation.system.services:
        del meter.processor_seconds[service]


def measure_file(
    installation: Installation,
    label: str,
    content: bytes,
    row_status: str,
    *,
    name: str = "medlemmar.csv",
    is_fees_only: bool = False,
) -> None:
    """Import a file. Fails unless every row ends with `row_status`."""
    registrar = Registrar(installation.system.services["membership"], is_fees_only=is_fees_only)
    with measure_job(installation, label, "membership") as meter:
        with meter.step("upload"):
            import_id = registrar.upload(content, name=name)
        with meter.step("preview"):
            registrar.preview(import_id)
        with meter.step("apply"):
            state = registrar.apply(import_id)
        if state["problem"] or state["counts"].get(row_status) != installation.members:
            raise AssertionError(f"{label}: {state}")
        installation.wait_until_current()
        meter.items = installation.members
