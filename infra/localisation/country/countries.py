"""The countries in which a member can live, identified by ISO 3166 alpha-2 codes."""

from functools import cache

from babel import Locale
from babel.core import get_global
from phonenumbers import SUPPORTED_REGIONS

from infra.programme.current import PROGRAMME

COUNTRIES = sorted(SUPPORTED_REGIONS)
HOME_COUNTRY = PROGRAMME.country.code
EVERYDAY_NAMES = {
    **dict.fromkeys(("uk", "great britain", "england", "scotland", "skottland", "wales"), "GB"),
    "deutschland": "DE",
    "españa": "ES",
    "holland": "NL",
    "suomi": "FI",
}


def find_country(text: str) -> str | None:
    """Return the code of the country that `text` names, or None if it names none.

    The text can be a code of two or three letters, or a name in English or in one of the
    programme's languages.
    """
    code = text.upper().replace(".", "")
    if len(code) == 3 and code.isalpha():
        code = "".join(get_global("territory_aliases").get(code, ()))
    return code if code in SUPPORTED_REGIONS else _codes_by_name().get(text.casefold())


@cache
def _codes_by_name() -> dict[str, str]:
    return EVERYDAY_NAMES | {
        name.casefold(): code
        for language in ("en", *PROGRAMME.languages)
        for code, name in Locale.parse(language).territories.items()
        if code in SUPPORTED_REGIONS
    }
