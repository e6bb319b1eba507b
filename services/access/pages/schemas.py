from dataclasses import dataclass

from infra.validation.fields import UnitCode


@dataclass(frozen=True, kw_only=True)
class Branch:
    code: UnitCode
    name: str
