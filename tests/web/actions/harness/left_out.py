"""What the comparison leaves out, and why.

A name is "service.table" or "service.table.column", and `*` stands for any text. A key of a JSON
value, encrypted or not, counts as a column. "service.table where column" names the rows in which
that column is set, "service.table without column" the others, "service.table where column is word"
those with that value, and "service.table but the last" all new rows but the one stored last.
Conditions can be joined, as in "service.table without name and without logo".
"""

ALWAYS = {
    "*.cursor": "How far events are read follows from the feeds, which are compared.",
    "*.processed_events": "As the cursor.",
    "*.feed_head": "As the cursor.",
    "*.feed.position": "The handlers of different events run in any order.",
    "*.tree_version": "It is a random number, which only tells caches that the units changed.",
    "*.attempt": "A rate limit counts requests, also repeated ones.",
    "campaign.upload*": "The page uploads a file when it is chosen, only to have it read.",
    "membership.access_log": "The page reads again after a failure, and each reading is logged.",
    "membership.unchecked_reading": "As the access log.",
    "membership.panel_draw.seed": "It is a random number, which serves as the request's id.",
    "membership.member.before_edits": "It only lets the undo of an edit return other columns.",
    "access.person_session.used_at": "Each load of a page prolongs the session.",
    "access.person_session.ends_at": "As `used_at`.",
    "access.challenge": "The page asks for one before it knows whether it is needed.",
    "access.connection.secret_digest": "It is random. The cases use the secret that is shown.",
    "access.webhook.secret": "As a connection's secret.",
    "access.webhook_position.position": "A thread delivers the events in its own time.",
    "access.webhook_position.delivered_at": "As the position.",
    "access.webhook_position.attempts": "As the position.",
    "access.webhook_position.leased_until": "As the position.",
    "metrics.scoreboard_version": "It counts batches of events, whose sizes vary.",
}
"""What reading or retrying changes."""

HISTORY = {
    "*.feed": "The edit has an event of its own. What the events lead to is compared.",
    "*.change_entry": "The edit is a change of its own.",
    "campaign.activity_edit": "As the change log.",
    "membership.audit_entry": "As the change log.",
    "membership.unsent_change": "It keeps each earlier value, which the fee system may still have.",
    "membership.sign_in_change": "As the change log.",
    "metrics.day_counter without value": "A counter that the edit has taken back to 0 stays.",
    "metrics.year_counter without value": "As a day's counter.",
    "*.revision": "The edit is a revision of its own.",
    "*.version": "As the revision.",
    "*.changed_at": "Only what has been changed has this time.",
    "*.updated_at": "As `changed_at`.",
    "membership.member.details_changed_at": "As `changed_at`.",
    "*.request_digest": "It recognises a repetition of the first version.",
}
"""What may also differ when an edit follows a stored first version, and is not part of it."""

LOGS = {
    "*.feed": "What the events lead to is compared.",
    "*.change_entry": "The change log has both the action and the undo.",
    "membership.audit_entry": "As the change log.",
    "membership.sign_in_change": "It logs who has touched a member's details, to warn a chair.",
    "membership.member.details_changed_at": "It says when the details were written last.",
    "membership.opt_out": "It logs a member's choices. `mail.choice` has the one that applies.",
    "*unit_version": "It logs the units' versions. A new name leaves each day's parent as it was.",
    "campaign.member_unit": "It logs the events about a membership. The latest revision applies.",
    "training.membership_start": "As campaign's units of a member.",
    "training.membership_end": "As campaign's units of a member.",
    "training.training_transfer": "As campaign's units of a member.",
    "metrics.target_change": "It is the log of the targets.",
    "campaign.activity_edit": "It is the last day's log of edits, which only an undo reads.",
    "campaign.consultation_statement.sender": "It says who wrote the row last, as the log does.",
    "campaign.consultation_statement.digest": "It recognises a repetition of the undo's request.",
    "membership.import_memory": "It remembers how an officer reads a file, for the next attempt.",
    "mail.mailbox": "Mail that has gone cannot be taken back.",
    "mail.message where is_prepared": "Its deliveries are compared.",
    "mail.delivery where state is sent": "As the mailbox.",
    "mail.delivery where state is suppressed": "It logs why a mail was not sent.",
    "membership.membership_notice where is_published": "As the mailbox.",
}

CHANGE_COUNTS = {
    "*.revision": "It only rises, so that an old page or a late event is recognised.",
    "*.version": "As the revision.",
    "*.event_revision": "As the revision.",
    "*.seat_changes": "As the revision.",
    "*.change_count": "As the revision.",
    "*.changed_at": "It says when the record was last written, as the change log does.",
    "*.updated_at": "As `changed_at`.",
    "*.unit.valid_from": "For an open unit, it is the day of its latest version.",
}

MARKED_AS_REMOVED = {
    "membership.held_role where voided": "It keeps its id, so that a late repetition adds nothing.",
    "membership.member_call where voided": "As a role.",
    "membership.prospect_ask where voided": "As a role.",
    "membership.local_task where withdrawn": "As a role.",
    "membership.support_agreement where voided": "As a role.",
    "membership.mentorship where ended_on": "One that ends on its first day has not taken place.",
    "campaign.board_seat without started_on": "A voided role's copy, which outdates late events.",
    "campaign.member_confirmation where is_voided": "As a board's seat.",
    "training.elected_office without started_on": "As a board's seat.",
    "metrics.counted_role without started_on": "As a board's seat.",
    "training.obligation where status is cancelled": "It is the voided role's course.",
    "metrics.counted_offer without offered_on and without completed_on": "As the obligation.",
    "metrics.counted_ask without asks": "Each day's count of asks is back at 0.",
    "training.offer where withdrawn_at": "As a role.",
    "training.completion where voided_at": "As a role.",
    "training.enrolment where state is withdrawn": "Only the member's history lists it, as a log.",
    "campaign.signup where status is cancelled": "As an enrolment.",
    "campaign.activity where cancel_reason is mistake": (
        "It logs the mistake for other systems' copies. No screen lists it, and it blocks nothing."
    ),
    "campaign.conversation where void_reason is mistake": "As an activity.",
    "campaign.counter_report where voided_at": "As an activity.",
    "campaign.calendar_token where revoked_at": "As a role.",
    "metrics.counted_activity without held": "It counts nothing, and makes late events harmless.",
    "membership.journey_completion without count": "As a day's counter.",
    "metrics.day_counter without value": "A counter at 0 reads the same as none.",
    "metrics.year_counter without value": "As a day's counter.",
    "metrics.counted_commitment without count": "As a day's counter.",
    "membership.fact_count without count": "As a day's counter.",
}
"""New rows that no screen, count or later action may take into account."""

DEFAULTS = dict.fromkeys(
    (
        "access.organisation where colour is #0d6b7a and without name and without logo",
        "campaign.member_departure where left_on is 0001-01-01",
        "training.training_member_departure where left_on is 0001-01-01",
        "mail.choice where wanted",
        "membership.call_choice without do_not_call",
        "membership.harassment_text without text",
        (
            "membership.joining_settings without needs_approval and without fee_text"
            " and without payment_url"
        ),
        "membership.page_settings without shows_members",
        "membership.willingness without tasks and without offices",
    ),
    "A setting's row with the default values reads the same as no row.",
)

AFTER_UNDO = LOGS | CHANGE_COUNTS | MARKED_AS_REMOVED | DEFAULTS
"""What may also differ after an undo from what was stored before the action."""
