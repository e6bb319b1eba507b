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

AREAS = (
    LEADERSHIP,
    "meetings",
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

TRAINING_OBLIGATIONS = ("digital_introduction", "member_education", "leader_education")
"""The courses that members can be owed. Each is also a kind of course."""

WELCOME_CALL = "welcome_call"

ARENAS = ("door", "workplace", "neighbourhood", "online", "member_activity", "own_network", "phone")
"""Where a conversation is held."""

SOURCES = ("digital", "recruiter", "conversation", "activity", "union", "import")
"""How a member came to join."""

PANEL_MEASURES = (
    "local_participation",
    "rewarding_conversation",
    "voice_matters",
    "influence_local",
    "influence_regional",
    "influence_national",
)
