"""The programme of this process.

It is read on import, because schemas list its roles and kinds. An invalid one raises ConfigError.
"""

import os

from infra.domain.programme.loader import DEFAULT, find_folder, load_programme

PROGRAMME = load_programme(find_folder(os.environ.get("SAMTAL_PROGRAMME") or DEFAULT))
