"""Tests how dead letters are counted."""

from uuid import uuid4

from samtal.dead_letters.listing import DeadLetterJson, group_dead_letters


def dead_letter(error: str, event_type: str = "campaign.area_assigned.v1") -> DeadLetterJson:
    return {"id": str(uuid4()), "subscription": "metrics", "type": event_type, "error": error}


def test_errors_that_differ_in_ids_count_as_one() -> None:
    alike = [
        dead_letter(f"No area {uuid4()} in {unit} ({uuid4().hex})") for unit in ("0180", "1280")
    ]
    others = [
        dead_letter("Unknown v2"),
        dead_letter("Unknown v3"),
        dead_letter(alike[0]["error"], "other.v1"),
    ]
    groups = group_dead_letters([*others, *alike])
    assert [group.count for group in groups] == [2, 1, 1, 1]
    assert groups[0].newest_id == alike[0]["id"]
    assert groups[0].error == alike[0]["error"]
