"""How today's answers differ, on purpose, from those that are stored with each format.

A stored backup and its answers never change, so a deliberate change is listed here instead. Copy
the field's name from the failing test, such as `campaign GET /areas items.name`, and use `*` for
any text. The number is the newest format that gave the old answer.

A new field and a removed route need no entry. A change to a stable route also needs an upgrade step
in CHANGELOG.md. For example:

    CHANGED = {2: {"campaign GET /areas* *door_count": "doors are counted per entrance"}}
    RENAMED = {2: {"membership GET /fees items.paid": "has_paid"}}
"""

CHANGED: dict[int, dict[str, str]] = {
    1: {
        "membership GET */export *own_paid_until": "a merge's snapshot has it",
        "membership GET */export *later_transfers*": "they are among the transfers",
        "membership GET */export transfers": "they include `later_transfers`",
        "membership GET /fees items.revision": "it is a hash of columns that have changed",
        "membership GET /members*[ .]revision": "the same",
        "campaign GET /areas* *doors_left": "it includes the doors to come back to",
    },
    2: {
        "membership GET */export *latest_departure*": "somebody who has never left has none",
        "membership GET /me/access-log *": "it lists only the latest reading for mail",
        "campaign GET /door-results reporters.reported_on": "a void goes by the day held",
        "membership GET */export metrics.leader_offers*": "a row without any day is left out",
    },
}
"""Fields that are gone or have another value, each with the reason. They are not compared."""

RENAMED: dict[int, dict[str, str]] = {
    1: {
        "membership GET */export *address_changes": "sign_in_changes",
        "membership GET */export *once_paid_until": "fee_lowered_from",
        "membership GET */export member.revision": "event_revision",
        "membership GET */export merged.revision": "event_revision",
        "campaign GET /annual-plans/{plan_id} entries.version": "template_version",
        "campaign GET /annual-plans/*/entries/* version": "template_version",
        "mail GET /week* *things": "to_dos",
        "mail GET /week year_turn": "yearly_steps",
        "metrics GET * *on_time_count": "met_count",
        "metrics GET * *split.on_time": "met",
    },
}
"""Fields that have the same value under another name, each with the last part of the new name."""
