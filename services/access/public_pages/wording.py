"""The texts, dates and numbers of the public pages, in the reader's language."""

from collections.abc import Mapping
from datetime import date, datetime
from functools import cache

from babel import Locale
from babel.dates import format_date
from babel.numbers import format_decimal
from markupsafe import Markup, escape
from werkzeug.datastructures import LanguageAccept
from werkzeug.http import parse_accept_header

from infra.domain.takedowns import REMOVED
from infra.localisation import clock
from infra.localisation.country.countries import COUNTRIES
from infra.localisation.texts import CATALOGUES
from infra.localisation.texts.sorting import name_key
from infra.programme.current import PROGRAMME
from infra.programme.names import fill_names
from services.access.pages.files import WebFiles


def choose_language(chosen: str | None, accept_language: str) -> str:
    """Return the language of the page, by the same rule as `web/texts/language.js`.

    A client that names no language, such as a search engine, gets the party's first.
    """
    accepted = parse_accept_header(accept_language, LanguageAccept)
    wishes = [tag.partition("-")[0].lower() for tag, quality in accepted if quality and tag != "*"]
    wishes = [chosen, *wishes] if chosen else wishes
    # A reader who knows none of the languages most likely knows English.
    wishes += ["en"] if wishes else []
    return next((language for language in wishes if language in CATALOGUES), PROGRAMME.language)


def choose_preview_language(chosen: str | None) -> str:
    """Return the language of a link's preview. Chat apps ask for English whoever will read it."""
    return chosen if chosen and chosen in CATALOGUES else PROGRAMME.language


class Wording:
    """Words a page in one language, with `[public_pages]` in `infra/localisation/texts`."""

    def __init__(self, language: str, web_files: WebFiles) -> None:
        self.language = language
        self._texts = CATALOGUES[language]["public_pages"]
        self._translations = _list_translations(language, web_files)

    def text(self, key: str, **values: object) -> Markup:
        """Return a text as HTML, with the values escaped. `count` chooses singular or plural."""
        text = self._texts[key]
        count = values.get("count")
        if not isinstance(text, str):
            text = text["one" if count == 1 else "other"]
        if isinstance(count, int):
            values["count"] = self.number(count)
        return escape(fill_names(text, PROGRAMME, self.language)).format(**values)

    def stored(self, text: str) -> str:
        """Translate a stored text if it came with the programme or the demo, and is unchanged."""
        return self._translations.get(text, text)

    def byline(self, text: str) -> str:
        """Translate the titles that follow a leader's name, as `stored` does."""
        return ", ".join(map(self.stored, text.split(", ")))

    def number(self, number: int) -> str:
        return format_decimal(number, locale=self.language)

    def day(self, day: date) -> str:
        """Write a day such as "Tuesday 17 November", with the year unless it is this year."""
        pattern = self._texts["format.day" if day.year == clock.today().year else "format.year"]
        return format_date(day, pattern, locale=self.language)

    def list_countries(self) -> list[dict[str, str]]:
        names = Locale.parse(self.language).territories
        countries = [{"code": code, "name": names.get(code, code)} for code in COUNTRIES]
        return sorted(countries, key=lambda country: name_key(country["name"]))

    def start(self, starts_at: datetime, all_day: bool) -> str:
        local = starts_at.astimezone(clock.TIME_ZONE)
        time = self._texts["format.all_day"] if all_day else f"{local:%H:%M}"
        return f"{self.day(local.date())}, {time}"


@cache
def _list_translations(language: str, web_files: WebFiles) -> Mapping[str, str]:
    titles = {
        template.title[PROGRAMME.language]: template.title[language]
        for template in PROGRAMME.templates
    }
    titles[REMOVED] = CATALOGUES[language]["takedowns"]["removed"]
    return titles | web_files.read_translations(language)
