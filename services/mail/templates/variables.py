"""The variables that each kind of message gives its template. Those about security are left out."""

_SWEDISH = {
    "first_name": "Maja",
    "unit": "Partiet i Exempelby",
    "title": "Samtal om skolan",
    "when": "tisdag 12 januari 2027 kl. 18.00–20.00",
    "details": "När: tisdag 12 januari 2027 kl. 18.00–20.00\nVar: Folkets hus",
    "subject": "Höstens program",
    "text": "Här står det som avsändaren har skrivit.",
    "introduction_link": "https://party.example/introduktion",
    "signup_link": "https://party.example/me/calendar",
    "answer_link": "https://party.example/svara",
    "things": "1. Ring 3 nya medlemmar\nDen första har väntat sedan 7 januari.",
    "overview_link": "https://party.example/?unit=1280",
    "closes": "söndag 31 januari 2027 kl. 18.00",
}

_ENGLISH = _SWEDISH | {
    "unit": "Example Party in Exempelby",
    "title": "A conversation about schools",
    "when": "Tuesday 12 January 2027 at 18:00–20:00",
    "details": "When: Tuesday 12 January 2027 at 18:00–20:00\nWhere: Folkets hus",
    "subject": "The autumn's programme",
    "text": "This is where the sender's own words go.",
    "things": "1. Call 3 new members\nThe first has waited since 7 January.",
    "closes": "Sunday 31 January 2027 at 18:00",
}

EXAMPLES = {"sv": _SWEDISH, "en": _ENGLISH}

_COMMON = ("first_name", "unit")
_OCCASION = (*_COMMON, "title", "when", "details")
_QUESTION = (*_COMMON, "title", "text", "closes", "answer_link")

VARIABLES = {
    "welcome": (*_OCCASION, "introduction_link"),
    "confirmation": _OCCASION,
    "waiting_list": _OCCASION,
    "seat": _OCCASION,
    "moved": _OCCASION,
    "cancelled": _OCCASION,
    "reminder": _OCCASION,
    "week": (*_COMMON, "things", "overview_link"),
    "meeting": (*_OCCASION, "text", "signup_link"),
    "course": (*_OCCASION, "text", "signup_link"),
    "consultation": _QUESTION,
    "panel": _QUESTION,
    "mailing": (*_COMMON, "subject", "text"),
}

REPLACEABLE = tuple(kind for kind, names in VARIABLES.items() if "answer_link" not in names)
"""The others stay fixed, since a template could send a secret elsewhere, or hide a warning."""
