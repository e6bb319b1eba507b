"""The page that a browser gets for an address that a service does not have."""

from infra.api.results import Raw

PAGE = Raw(
    b"""<!doctype html>
<html lang="sv">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Sidan finns inte</title>
<main>
<h1>Sidan finns inte</h1>
<p><a href="/">Till startsidan</a>
<p lang="en">This page does not exist. <a href="/">Go to the start page</a>
</main>
""",
    "text/html; charset=utf-8",
    status=404,
    headers={"Content-Security-Policy": "default-src 'none'; frame-ancestors 'none'"},
)
