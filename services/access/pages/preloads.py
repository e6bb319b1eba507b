"""Finds the modules that a screen imports, so that its page can request them all at once.

Without preloading, the browser needs one round trip for each level of imports. A module that is
missed here is therefore loaded later, but nothing breaks.
"""

import posixpath
import re
from collections.abc import Callable
from functools import cache

from infra.localisation.texts import ADDRESSES

STATIC_IMPORT = re.compile(r'(?<!@)\b(?:import|export)[\w\s{},*$]*"(\.[^"]+)";')
"""A static import or re-export. Dynamic imports, and type imports in comments, do not match."""

ROUTE = re.compile(r'path: "([^"]+)",.*?screen: \(\) => import\("\./([^"]+)"\)', re.DOTALL)


def find_screen(routes: str, path: str) -> str | None:
    """Return the module that renders a URL path, given the source of `web/routes.js`, or None."""
    screens = _parse_routes(routes)
    return next((module for pattern, module in screens if pattern.fullmatch(path)), None)


@cache
def _parse_routes(routes: str) -> list[tuple[re.Pattern[str], str]]:
    screens = []
    for name, address in ADDRESSES.items():
        routes = routes.replace(f"path: publicPaths.{name},", f'path: "{address}",')
    for template, module in ROUTE.findall(routes):
        pattern = re.sub(r"\{[a-z]+\}", "[^/]+", template.replace("{id}", r"[\w-]{36}"))
        screens.append((re.compile(pattern), module))
    return screens


def list_modules(entry: str, read_source: Callable[[str], str]) -> list[str]:
    """Return `entry` and the modules that it imports, directly or not, as paths in `web/`."""
    modules = [entry]
    for module in modules:
        for relative in STATIC_IMPORT.findall(read_source(module)):
            imported = posixpath.normpath(posixpath.join(posixpath.dirname(module), relative))
            if imported not in modules:
                modules.append(imported)
    return modules


def list_styles(module: str, source: str) -> list[str]:
    """Return the style sheets that a module's source names, as paths in `web/`."""
    names = re.findall(r'"([\w./-]+\.css)"', source)
    return [posixpath.normpath(f"{module}/../{name}") for name in names]
