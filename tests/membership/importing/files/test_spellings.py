import pytest

from infra.errors import Invalid
from services.membership.importing.files.spellings import leave_reason
from services.membership.member_details.events import LEAVE_REASONS


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        *zip(LEAVE_REASONS, LEAVE_REASONS, strict=True),
        ("På egen begäran.", "own_request"),
        ("Ej betalt", "unpaid"),
        ("AVLIDEN", "death"),
        ("Utesluten", "exclusion"),
    ],
)
def test_common_spellings_of_reasons_for_leaving_are_recognised(text: str, reason: str) -> None:
    assert leave_reason(text) == reason


def test_error_for_unknown_reason_includes_valid_choices() -> None:
    with pytest.raises(Invalid, match=r"death \(avliden\)"):
        leave_reason("inte avliden")
