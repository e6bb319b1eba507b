"""The party's shared vocabulary, used for campaign topics and membership interests."""

ALIASES = {"jobb": "arbete", "rasism": "antirasism", "skatt": "skatter"}
"""Maps old topic names to their replacements. Old names are still accepted as input."""
