"""What a programme chooses among. Each word has code behind it, so a programme adds none."""

LEVELS = ("party", "district", "branch", "association", "club", "side_organisation")
"""The kinds of units. A programme names those that it has, and must have the first three."""

PARENT_LEVEL = {
    "district": "party",
    "branch": "district",
    "association": "branch",
    "club": "branch",
    "side_organisation": "party",
}

LEADERSHIP = "leadership"
"""The area that appoints and sets targets. It includes every other area."""

RESPONSIBILITIES = (
    LEADERSHIP,
    "activities",
    "mailings",
    "fees",
    "welcome",
    "campaigns",
    "training",
    "union",
    "register",
    "nominations",
)
"""The areas of responsibility. Access maps each to its scopes."""

INTRODUCTION = "digital_introduction"
ELECTED_OFFICE = "elected_office"
"""The role of anybody who is elected to a title that is not one of the programme's posts."""

TASK_ROLES = (
    "mentor",
    "activity_leader",
    "volunteer_organisation",
    "volunteer_campaign",
    "volunteer_administration",
    "local",
)
"""The roles that count as volunteer tasks. All other roles are formal positions."""

BUILT_IN_ROLES = (ELECTED_OFFICE, *TASK_ROLES, "harassment_recipient", "member", "volunteer")
"""The roles that every programme has, and that no post can take its key from."""

TRAINING_OBLIGATIONS = (INTRODUCTION, "member_education", "leader_education")
"""The courses that members can be owed. Each is also a kind of course."""

WELCOME_CALL = "welcome_call"

ARENAS = ("door", "workplace", "neighbourhood", "online", "member_activity", "own_network", "phone")
"""Where a conversation is held."""

SOURCES = ("digital", "recruiter", "conversation", "activity", "union", "import")
"""How a member came to join."""

FIGURES = (
    *("participants", "guests", "decision_meetings", "courses_completed", "mentorships"),
    *("prospects", "prospects_asked", "prospects_joined", "days_to_first_task", "signatures"),
    *("policy_inputs_received", "policy_inputs_answered", "volunteers", "workplaces_reached"),
    *("young_recruited", "union_active_recruited", "union_officials_recruited"),
    *("age_unknown_recruited", "union_unknown_recruited"),
)
"""The figures that the goal board shows without a target."""

PANEL_MEASURES = (
    "local_participation",
    "rewarding_conversation",
    "voice_matters",
    "influence_local",
    "influence_regional",
    "influence_national",
)

GUIDED_TASKS = (*TASK_ROLES, ELECTED_OFFICE)
"""The roles besides the programme's posts that can have a guide."""

CAMPAIGN_METHODS = ("social_media", "listen", "petition", "mobilise", "door_knocking")

FACTS = (
    "conversation",
    "activity",
    "open_activity",
    "course",
    "support_agreement",
    "district_target",
    "role_outside_board",
)
"""What can fulfil a commitment, besides a kind of meeting or course, a post and the conference."""

COMMITMENT_KEY = "^[a-z_]+([.][a-z_]+)?$"
"""The part before a point groups commitments."""
