"""Installs one service with only its own files and packages, as its image has them.

The packages are links into the tests' own environment, so nothing is downloaded.
"""

import shutil
import subprocess
import sysconfig
import tomllib
import venv
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from importlib import metadata
from pathlib import Path

from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from tests.support.process import PROJECT, TIMEOUT_SECONDS, ServiceProcess, environment

SITE_PACKAGES = Path(sysconfig.get_path("purelib"))
PYPROJECT = tomllib.loads((PROJECT / "pyproject.toml").read_text("utf-8"))


def requirements_of_group(group: str) -> list[Requirement]:
    """Return what a dependency group lists, and what the groups that it includes list."""
    requirements = []
    for entry in PYPROJECT["dependency-groups"][group]:
        if isinstance(entry, str):
            requirements.append(Requirement(entry))
        else:
            requirements += requirements_of_group(entry["include-group"])
    return requirements


def packages_of_service(service: str) -> set[str]:
    """Return the packages in a service's own image."""
    packages = {"samtal"}
    for needed in requirements_of_group(service):
        packages.update(*(packages_of(needed.name, extra) for extra in needed.extras or [""]))
    return packages


@cache
def packages_of(package: str, extra: str = "") -> set[str]:
    """Return the packages that pip would install for `package[extra]`, including itself."""
    packages = {str(canonicalize_name(package))}
    for needed in map(Requirement, metadata.requires(package) or ()):
        if not needed.marker or needed.marker.evaluate({"extra": extra}):
            packages.update(
                *(packages_of(needed.name, needed_extra) for needed_extra in needed.extras or [""])
            )
    return packages


@cache
def entries_of(package: str) -> set[str]:
    """Return the names of a package's files and folders in site-packages."""
    record = metadata.distribution(package).read_text("RECORD") or ""
    entries = {line.partition(",")[0].partition("/")[0] for line in record.splitlines()}
    # Samtal's own .pth file would make the whole project importable.
    return {entry for entry in entries - {"..", "__pycache__"} if not entry.endswith("samtal.pth")}


@dataclass(frozen=True)
class LoneService:
    """A folder with one service's source files, and a virtual environment for them."""

    name: str
    folder: Path

    @classmethod
    def install(cls, name: str, folder: Path) -> "LoneService":
        # The source is copied, because the code would follow a link back to the whole project.
        for part in ("infra", "programmes", "samtal", f"services/{name}"):
            shutil.copytree(PROJECT / part, folder / part)
        shutil.copy(PROJECT / "services/__init__.py", folder / "services")
        if name == "access":
            shutil.copytree(PROJECT / "web", folder / "web")
        venv.create(folder / "venv", symlinks=True)
        [site_packages] = folder.glob("venv/lib/*/site-packages")
        # time-machine gives the process the tests' clock.
        packages = packages_of_service(name) | packages_of("time-machine")
        for entry in set().union(*map(entries_of, packages)):
            (site_packages / entry).symlink_to(SITE_PACKAGES / entry)
        return cls(name, folder)

    def samtal(self, *arguments: str, env: Mapping[str, str]) -> subprocess.CompletedProcess[str]:
        """Run a `samtal` command to its end."""
        return subprocess.run(
            self._command(*arguments),
            env=environment(self.folder / "var", {}, env),
            cwd=self.folder,
            capture_output=True,
            text=True,
            timeout=TIMEOUT_SECONDS,
            check=False,
        )

    def launch(self, env: Mapping[str, str], ports: Mapping[str, int]) -> ServiceProcess:
        """Start the service without waiting for it to be ready."""
        variables = environment(self.folder / "var", ports, env)
        log = self.folder / "service.log"
        with log.open("ab") as output:
            process = subprocess.Popen(
                self._command("run", self.name),
                env=variables,
                cwd=self.folder,
                stdout=output,
                stderr=subprocess.STDOUT,
            )
        return ServiceProcess(process, [self.name], ports, variables, log)

    def _command(self, *arguments: str) -> list[str]:
        return [str(self.folder / "venv/bin/python"), "-m", "samtal", *arguments]
