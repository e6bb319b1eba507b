"""The posts that give rights. Each applies to its unit and the units below."""

CHAIR = "chair"
POSTS = (
    "welcome_officer",
    "programme_officer",
    "study_organiser",
    "union_leader",
    "registrar",
    CHAIR,
)
