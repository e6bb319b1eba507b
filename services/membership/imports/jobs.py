from collections.abc import Generator
from typing import Any

from nameko.extensions import DependencyProvider

from infra.service.job import job
from services.membership.dependencies import MembershipRoutesBase
from services.membership.imports.background import Background


class Reading(DependencyProvider):
    """Keeps the file that is being read, and its reader's process, from one step to the next."""

    steps: Generator[bool, None, None] | None = None

    def get_dependency(self, worker_ctx: Any) -> "Reading":
        return self

    def step(self, background: Background) -> bool:
        steps, self.steps = self.steps or background.read_steps(), None
        if next(steps, False):
            self.steps = steps
        return self.steps is not None

    def stop(self) -> None:
        if self.steps is not None:
            self.steps.close()

    kill = stop


class ImportJobs(MembershipRoutesBase):
    import_reading = Reading()

    @job(1)
    def read_imports(self) -> bool:
        """Read and preview uploaded files. One is read at a time, which limits the memory."""
        return bool(self.import_reading.step(self._background()))

    @job(1)
    def apply_imports(self) -> bool:
        """Apply the imports whose preview was accepted."""
        return self._background().apply_step()

    @job(10)
    def delete_imports(self) -> bool:
        """Delete the files and rows that no import needs, and imports after seven days."""
        return self._background().delete_step()

    def _background(self) -> Background:
        revoked = self.settings.secrets.revoked_subjects
        return Background(self.database, self.vaults, self.tree, revoked)
