"""The programme (the organisation's units, roles and goals) that this process uses.

It is loaded on import, because schemas depend on it. An invalid programme raises ConfigError.
"""

import os

from infra.programme.loader import DEFAULT, find_folder, load_programme

PROGRAMME = load_programme(find_folder(os.environ.get("SAMTAL_PROGRAMME") or DEFAULT))
