"""The translated texts that services show or store, with one catalogue per language."""

import tomllib
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from infra.programme.current import PROGRAMME

CATALOGUES: Mapping[str, Mapping[str, Any]] = {
    language: tomllib.loads((Path(__file__).parent / f"{language}.toml").read_text("utf-8"))
    for language in PROGRAMME.languages
}

TEXTS = CATALOGUES[PROGRAMME.language]
"""The texts in the default language, for things that all users share, such as URLs and logs."""

ADDRESSES: Mapping[str, str] = TEXTS["addresses"]
"""The paths of the pages that people see in mail, on posters and in QR codes."""
