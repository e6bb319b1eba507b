"""The page that a browser gets for an unknown URL."""

from infra.localisation.texts import CATALOGUES, TEXTS
from infra.programme.current import PROGRAMME
from infra.transport.api.results import RawResponse

OTHER_LANGUAGES = "".join(
    f'<p lang="{language}">{texts["pages"]["not_found"]}. '
    f'<a href="/">{texts["pages"]["to_start"]}</a>\n'
    for language, texts in CATALOGUES.items()
    if language != PROGRAMME.language
)

PAGE = RawResponse(
    f"""<!doctype html>
<html lang="{PROGRAMME.language}">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>{TEXTS["pages"]["not_found"]}</title>
<main>
<h1>{TEXTS["pages"]["not_found"]}</h1>
<p><a href="/">{TEXTS["pages"]["to_start"]}</a>
{OTHER_LANGUAGES}</main>
""".encode(),
    "text/html; charset=utf-8",
    status=404,
    headers={"Content-Security-Policy": "default-src 'none'; frame-ancestors 'none'"},
)
