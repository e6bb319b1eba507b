"""Patterns for URLs that are safe from eavesdropping: HTTPS or localhost."""

import re

PROTECTED_ORIGIN = r"(?:https://[\w.-]+|http://(?:127\.0\.0\.1|localhost))(?::\d+)?"
PROTECTED_URL = re.compile(PROTECTED_ORIGIN + r"(?:/\S*)?", re.ASCII)
