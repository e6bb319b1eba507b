"""What each field of the public events means, for docs/events.md and the demo's catalogue."""

from infra.events.event import DomainEvent

MEANINGS = {
    "member_id": "The member's id in the register.",
    # Members
    "member.unit": "The unit that the member joined.",
    "member_left.unit": "The unit that the member belonged to when they left.",
    "joined_on": "When the membership began. It is left out if that is unknown.",
    "source": "How the person came to join.",
    "member_joined.rejoined": "Whether the person has been a member before.",
    "member_left.rejoined": "True if this is an old membership, and the person has since rejoined.",
    "previous_left_on": "The day on which a former member last left.",
    "was_prospect": "True if the person was a prospect before joining.",
    "revision": "Rises with each correction, which voids the events that have a lower one. "
    "It is 0 if left out.",
    "prospect_id": "The id that the person had as a prospect.",
    "has_code_name": "True if the member is pseudonymised, and so is owed no training.",
    "imported": "True if the membership came from a file.",
    "imported_on": "The day on which a membership that began elsewhere entered the register.",
    "confirmed_at": "When the member was verified. Somebody who joins online is verified later.",
    "from_unit": "The unit that the member moved from.",
    "to_unit": "The unit that the member moved to.",
    "member_transferred.on": "The day of the move.",
    "left_on": "The day on which the membership ended.",
    "left_unit": "The unit that the member belonged to when they left.",
    "member.reason": "Why the membership ended.",
    "transfers": "The moves to undo, each with its old unit, its new unit and its day.",
    "member_merged.member_id": "The duplicate's id.",
    "merge_voided.member_id": "The id of the member who was taken for a duplicate.",
    "into_id": "The id of the member whom the merge kept.",
    # Roles
    "role_id": "The id of this member's appointment to the role.",
    "role.unit": "The unit in which the role is held.",
    "role": "Which role or volunteer task it is.",
    "sphere": "Whether an elected office is on the unit's board (`party`), off it, or public.",
    "elected": "True if the role is filled by election. It is left out for `elected_office`.",
    "role.started_on": "The day on which the role started.",
    "role.ended_on": "The day on which the role ended.",
    "role.first": "Whether this is the member's first role.",
    "days_since_joined": "The days from the member's latest joining to the role's start. "
    "It is left out if they were imported, or if the date is unknown.",
    "uninvited": "True if the member gets no invitation to sign in.",
    "veteran": "True for an imported role that may be over six months old.",
    "term_changes": "Alternately the first day without a term, and the first day of the next term.",
    # Units
    "unit.code": "The unit's code.",
    "unit.name": "The unit's name.",
    "unit.kind": "The unit's level in the organisation.",
    "parent": "The unit directly above. The whole party has none.",
    "population": "The number of people who live in the unit's area.",
    "unit.open": "False if the unit is closed.",
    "version": "Rises with each change. The event with the highest version is current.",
    "valid_from": "The first day on which these values apply.",
    "into": "The unit that takes over.",
    "merged_on": "The day on which the unit was closed and merged.",
    # Conversations
    "conversation_id": "The conversation report's id.",
    "conversation.unit": "The unit that the conversations count for.",
    "arena": "Where the conversations took place.",
    "online": "Whether `arena` is `online`.",
    "conversation.held_on": "The day of the conversations.",
    "conversation.count": "The number of conversations in the report.",
    "corrects": "The voided report that this one replaces. Its own event has subtracted it.",
    "campaign_id": "The campaign that the conversations were part of.",
    # Counter reports
    "counter_report.report_id": "The counter report's id.",
    "counter": "The key of a counter that the party has declared in its programme.",
    "counter_report.unit": "The unit that the report counts for.",
    "counter_report.day": "The day on which the work was done.",
    "counter_report.count": "The number that the report adds to the counter.",
    # Activities
    "activity_id": "The activity's id.",
    "activity_ids": "All the activities of a series that were changed together.",
    "activity.unit": "The unit that organises the activity.",
    "activity.kind": "Which of the programme's kinds of activity it is.",
    "mode": "Whether people meet in person, online or both.",
    "activity.open": "Whether people who are not members are welcome.",
    "activity.held_on": "The day on which the activity is planned or was held.",
    "activity.members": "The number of members who are recorded as having come.",
    "guests": "The number of other people who are recorded as having come.",
    "corrected": "True if this corrects the attendance of an activity that was already held.",
    # Courses
    "session_id": "The course session's id. For a self-paced course, it is the course's id.",
    "course_id": "The course's id.",
    "session.kind": "Which of the programme's kinds of course it is.",
    "session.unit": "The unit that held the session, or the member's unit for the self-paced "
    "introduction. The completion counts for this unit.",
    "completed_on": "The day on which the member completed the course.",
    "completion_id": "The completion's id. Completing the course again gives a new one.",
    # Goals
    "goal": "The goal's key in the programme.",
    "goal.unit": "The unit whose goal it is.",
    "goal.year": "The calendar year that the status is about.",
    "goal.status": "The goal's new status.",
    "goal.previous": "The status before this change.",
    "goal.value": "The unit's result when the status changed.",
    "target": "The unit's target for the year, if it has one.",
    "carried_from": "The earlier year for which the target was set, if it has carried over.",
}


def find_meaning(event_class: type[DomainEvent], field: str) -> str:
    """Return what a field of a public event means, or "" if `MEANINGS` does not say.

    The most specific key wins. For the field `unit` of `member_left`, whose subject is
    `member/{member_id}`, the keys are `member_left.unit`, `member.unit` and `unit`.
    """
    subject = event_class.event_subject.partition("/")[0]
    for key in (f"{event_class.routing_key()}.{field}", f"{subject}.{field}", field):
        if key in MEANINGS:
            return MEANINGS[key]
    return ""
