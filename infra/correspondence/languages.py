"""The languages that mail is written in."""

DEFAULT_LANGUAGE = "sv"
LANGUAGES = (DEFAULT_LANGUAGE, "en")
