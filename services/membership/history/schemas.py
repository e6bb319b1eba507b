from dataclasses import dataclass

from infra.privacy.schemas import HistoryEntry


@dataclass(frozen=True, kw_only=True)
class HistoryResponse:
    """A person's history, the latest first. `missing` lists the services that did not answer."""

    entries: list[HistoryEntry]
    missing: list[str]
