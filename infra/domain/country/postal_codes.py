"""Formats postcodes. No postcode is rejected, because a member may live abroad."""

from stdnum.util import get_cc_module

from infra.domain.programme.current import PROGRAMME

MODULE = get_cc_module(PROGRAMME.country.code, "postal_code")
"""The python-stdnum module for the country's postcodes, or None if there is none."""


def normalise_postal_code(text: str) -> str:
    if MODULE is not None and hasattr(MODULE, "format") and MODULE.is_valid(text):
        return str(MODULE.format(text))
    return text
