"""Builds items and bodies for `POST /campaign/phone-reports`."""

from typing import Any
from uuid import uuid4

from infra.localisation import clock


def phone_report(unit: str, **fields: object) -> dict[str, Any]:
    """Return an item that is made now. Without further fields, it reports one conversation."""
    return {"id": str(uuid4()), "unit": unit, "made_at": clock.now().isoformat(), **fields}


def tallied_doors(unit: str, area_id: str, **doors_by_outcome: int) -> dict[str, Any]:
    """Return a body that reports unnamed doors in an area, for example with `declined=3`."""
    items = [
        phone_report(unit, area_id=area_id, outcome=outcome)
        for outcome, doors in doors_by_outcome.items()
        for _ in range(doors)
    ]
    return {"items": items}
