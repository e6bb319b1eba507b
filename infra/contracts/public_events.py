"""The event types that are promised to other systems, and the only ones that they can be granted.

The list is here because access checks the grants, and cannot import the other services' events.
"""

CORE_EVENTS = (
    "membership.member_joined.v1",
    "campaign.conversation_logged.v1",
    "training.course_completed.v1",
)
PUBLIC_EVENTS = (
    *CORE_EVENTS,
    "membership.member_changed.v1",
    "membership.member_confirmed.v1",
    "membership.confirmation_voided.v1",
    "membership.member_transferred.v1",
    "membership.member_left.v1",
    "membership.membership_voided.v1",
    "membership.member_merged.v1",
    "membership.merge_voided.v1",
    "membership.member_erased.v1",
    "membership.role_changed.v1",
    "membership.role_started.v1",
    "membership.role_term_changed.v1",
    "membership.role_ended.v1",
    "membership.role_voided.v1",
    "membership.unit_registered.v1",
    "membership.unit_changed.v1",
    "membership.unit_merged.v1",
    "campaign.conversation_changed.v1",
    "campaign.conversation_voided.v1",
    "campaign.counter_report_logged.v1",
    "campaign.counter_report_voided.v1",
    "campaign.activity_changed.v1",
    "campaign.activity_planned.v1",
    "campaign.activity_cancelled.v1",
    "campaign.activity_held.v1",
    "campaign.activity_reopened.v1",
    "campaign.activity_attended.v1",
    "campaign.attendance_voided.v1",
    "training.session_changed.v1",
    "training.completion_changed.v1",
    "training.course_completion_voided.v1",
    "metrics.goal_status_changed.v1",
)
