from dataclasses import dataclass

from infra.validation.fields import UnitCode


@dataclass(frozen=True, kw_only=True)
class OpenCommitment:
    """An unfulfilled commitment, described in English and Swedish.

    `fulfilled_by` describes the action that fulfils the commitment automatically. It is null if
    fulfilment must be recorded manually.
    """

    key: str
    yearly: bool
    undertaking: str
    undertaking_sv: str
    fulfilled_by: str | None
    fulfilled_by_sv: str | None


@dataclass(frozen=True, kw_only=True)
class OpenCommitmentsResponse:
    unit: UnitCode
    year: int
    commitments: list[OpenCommitment]
