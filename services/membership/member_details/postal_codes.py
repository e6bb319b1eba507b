"""Formats and checks the postcodes of the programme's country."""

import re
from functools import lru_cache

from stdnum.util import get_cc_module

from infra.programme.current import PROGRAMME

MODULE = get_cc_module(PROGRAMME.country.code, "postal_code")
"""The python-stdnum module for the country's postcodes, or None if there is none."""

COUNTRY_PREFIX = re.compile(rf"^{PROGRAMME.country.code} ?- ?")
"""Matches the country's code before a postcode, as in `AX-22100`."""


@lru_cache(32_768)
def normalise_postal_code(text: str) -> str:
    """Return a postcode of the programme's country in its usual form."""
    code = COUNTRY_PREFIX.sub("", text.upper()) or text
    if MODULE is not None and hasattr(MODULE, "format") and MODULE.is_valid(code):
        return str(MODULE.format(code))
    return code


def is_valid_postal_code(text: str) -> bool:
    """Return whether the programme's country can have this postcode, as far as that is known."""
    return MODULE is None or bool(MODULE.is_valid(normalise_postal_code(text)))
