"""The stable error codes, which callers read from the `type` field of an error response.

A new code also needs the text `refusal.<code>` in each language of `web/texts/common/`.

Causes that a caller must not be able to tell apart share one code. For example, `person_erased`
also covers a pseudonymised person, and `not_found` covers what is hidden from the caller.
"""

from typing import Literal, get_args

ForbiddenCode = Literal[
    "access_ended",
    "confirmation_needed",
    "forbidden",
    "higher_passkey_needed",
    "member_holds_role",
    "member_was_officer",
    "email_changed_after_opening",
    "membership_ended",
    "membership_unconfirmed",
    "not_asked",
    "own_nomination",
]

InvalidCode = Literal[
    "invalid",
    "too_young",
    "training_not_owed",
    "unknown_member",
    "unknown_unit",
    "unknown_word",
]

ConflictCode = Literal[
    # Any service
    "already_answered",
    "already_ended",
    "already_recorded",
    "email_address_shared",
    "id_in_use",
    "not_current_member",
    "word_in_use",
    # Membership: the register
    "already_in_unit",
    "departure_recorded",
    "later_merge_exists",
    "member_erased_or_merged",
    "member_has_roles_in_unit",
    "member_merged",
    "member_moved",
    "member_pseudonymised",
    "merge_changes_officer_number",
    "merge_too_old",
    "not_former_member",
    "person_ambiguous",
    "person_erased",
    "person_registered",
    "ending_running",
    "more_lapsed",
    "rejoined_today",
    "stale_revision",
    "unit_not_correctable",
    # Membership: imports
    "import_applied",
    "import_ends_many_memberships",
    "import_file_unusable",
    "import_has_open_questions",
    "import_year_unchecked",
    "wrong_import_status",
    # Membership: prospects, applications and petitions
    "already_joined",
    "application_declined",
    "petition_closed",
    "petition_mailbox_full",
    "petition_open",
    "petition_outcome_sent",
    "petition_reworded",
    "petition_signed",
    "prospect_joined_or_declined",
    "prospect_without_request",
    "token_in_use",
    # Membership: units and roles
    "last_chair",
    "nomination_matched",
    "party_not_closable",
    "role_already_held",
    "role_held_by_both",
    "role_taken",
    "support_agreement_voided",
    "task_taken",
    "task_withdrawn",
    "unit_closed",
    "unit_code_in_use",
    "unit_not_empty",
    "unit_not_mergeable",
    # Membership: welcoming and the panel
    "mentee_has_mentor",
    "other_trial_enrolling",
    "panel_token_unusable",
    "seed_in_use",
    "wave_over",
    # Campaign: activities and the annual plan
    "activity_cancelled",
    "activity_not_begun",
    "activity_not_held",
    "activity_not_planned",
    "activity_over",
    "already_signed_up",
    "annual_plan_empty",
    "annual_plan_entry_withdrawn",
    "annual_plan_full",
    "annual_plan_lacks_material",
    "annual_plan_unpublished",
    "attendance_changed",
    "attendance_not_open",
    "conference_exists",
    "too_many_template_versions",
    # Campaign: areas and conversations
    "area_assigned",
    "area_in_use",
    "area_not_assigned",
    "campaign_in_use",
    "conversation_too_old",
    "conversation_voided",
    "doors_in_use",
    "door_counted",
    "no_free_area",
    "too_many_areas",
    "workplace_in_use",
    "workplace_name_in_use",
    "wrong_round",
    # Campaign: consultations and proposals
    "consultation_not_open",
    "proposal_answered",
    "proposal_lacks_consent",
    # Training
    "course_always_open",
    "course_completed",
    "course_session_cancelled",
    "course_session_completed",
    "course_session_not_begun",
    "course_session_over",
    "no_elected_office",
    "prerequisite_missing",
    "study_plan_full",
    "too_many_enrolled",
    # Metrics
    "no_target",
    "no_units_below",
    "parts_exceed_target",
    "rebuild_running",
    "target_above_exceeded",
    "target_not_divisible",
    # Mail
    "email_address_unreachable",
    "id_reserved",
    "occasion_over",
    "recipients_secret",
    # Access
    "canvass_link_ended",
    "canvass_link_full",
    "canvass_link_revoked",
    "connection_name_in_use",
    "passkey_in_use",
    "role_vacant",
    "too_many_passkeys",
    "webhook_exists",
    "webhook_has_other_owner",
    "webhook_needs_whole_party",
    "webhook_suspended",
]

ErrorCode = Literal[
    "internal_error",
    "malformed",
    "method_not_allowed",
    "not_found",
    "tls_required",  # Only the gateway sends this code.
    "too_large",
    "too_many_requests",
    "unauthorized",
    "unavailable",
    "unsupported_media_type",
    ForbiddenCode,
    InvalidCode,
    ConflictCode,
]

ERROR_CODES: tuple[ErrorCode, ...] = get_args(ErrorCode)
