"""Downloads the large files, and reads the long lists page by page."""

from bench.full_size.installation import Installation
from bench.full_size.meter import measure_job
from bench.screens import LARGEST_BRANCH

DOWNLOADS = (
    ("membership", "/member-list.csv?unit=SE"),
    ("membership", f"/member-list.xlsx?unit={LARGEST_BRANCH}"),
    ("membership", f"/voting-roll?unit={LARGEST_BRANCH}"),
    ("campaign", "/conversations.csv"),
    ("campaign", "/activities.xlsx"),
    ("campaign", "/events.jsonl?after=0"),
    ("training", "/obligations.csv"),
)


def measure(installation: Installation) -> None:
    for service, path in DOWNLOADS:
        with (
            measure_job(installation, f"`/{service}{path}`", service) as meter,
            installation.request("GET", service, path, stream=True) as response,
        ):
            if not response.ok:
                raise AssertionError(f"/{service}{path}: {response.text[:500]}")
            meter.details["bytes"] = sum(map(len, response.iter_content(2**16)))
    measure_pages(installation, "membership", "/members?limit=500", "cursor")
    measure_pages(installation, "campaign", "/events?limit=500", "after")


def measure_pages(installation: Installation, service: str, path: str, cursor_name: str) -> None:
    with measure_job(installation, f"all pages of `/{service}{path}`", service) as meter:
        page = installation.call("GET", service, path)
        meter.items = len(page["items"])
        # A feed always has a next position, so it says separately whether there is more.
        while page.get("has_more", page["next"]):
            page = installation.call("GET", service, f"{path}&{cursor_name}={page['next']}")
            meter.items += len(page["items"])
