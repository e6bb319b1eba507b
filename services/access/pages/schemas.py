from dataclasses import dataclass
from typing import Annotated

from infra.validation.fields import Code, Text


@dataclass(frozen=True, kw_only=True)
class Branch:
    code: Annotated[str, Code()]
    name: Annotated[str, Text()]
