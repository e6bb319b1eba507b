"""The party's shared vocabulary, used for campaign topics and membership interests."""

ALIASES = {"jobb": "arbete", "rasism": "antirasism", "skatt": "skatter"}
"""Maps old topics to their replacements. An old topic is accepted and counted as the new."""
