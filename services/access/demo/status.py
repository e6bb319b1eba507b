"""The demo's status, which is fixed because the demo does not run `samtal watch`."""

from services.access.pages.status import InstallationStatus, list_parts

DEMO_STATUS = InstallationStatus(
    watcher="demo",
    checked_at=None,
    parts=list_parts(well=("database", "services", "disk"), others="unused"),
)
