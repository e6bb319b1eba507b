"""The programme of this process.

It is read on import, since schemas list its posts and kinds. A faulty one raises ConfigError.
"""

import os

from infra.domain.programme.loader import DEFAULT, find_folder, load_programme

PROGRAMME = load_programme(find_folder(os.environ.get("SAMTAL_PROGRAMME") or DEFAULT))
