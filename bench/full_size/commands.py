"""The operator's commands that go through all data."""

from cryptography.fernet import Fernet

from bench.full_size.installation import Installation
from bench.full_size.meter import measure_job
from tests.support.process import DATA_KEY


def measure_verify(installation: Installation) -> None:
    measure_command(installation, "verify")


def measure_rebuild(installation: Installation) -> None:
    measure_command(installation, "rebuild", service="metrics")


def measure_backup_and_restore(installation: Installation) -> None:
    system = installation.system
    file = str(system.home / "backup")
    measure_command(installation, "backup", file)
    system.stop(*system.services)
    measure_command(installation, "restore", file, "--replace", "--without-backup")


def measure_key_rotation(installation: Installation) -> None:
    system = installation.system
    system.stop(*system.services)
    keys = f"{Fernet.generate_key().decode()},{DATA_KEY}"
    system.settings = {**system.settings, "SAMTAL_DATA_KEY": keys}
    measure_command(installation, "rotate-keys")


def measure_command(
    installation: Installation, name: str, *arguments: str, service: str = "command"
) -> None:
    is_running = bool(installation.system.services)
    with measure_job(installation, f"`samtal {name}`", service, has_writes=is_running) as meter:
        meter.run_command("samtal", name, *arguments)
