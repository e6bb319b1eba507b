"""The details of an activity or a course, as a mail gives them."""

from uuid import uuid4

from infra.contracts.occasions import OccasionDetails
from services.mail.texts.phrases import PHRASES


def test_details_spell_out_a_named_link_in_the_description() -> None:
    occasion = OccasionDetails(
        id=uuid4(),
        uid="circle",
        version=1,
        unit="1280",
        open=False,
        title="Study circle",
        description="1. Coffee\n2. [The report](https://example.org/report)",
        mode="remote",
        place=None,
        link=None,
        starts_on=None,
        starts_at=None,
        ends_at=None,
        is_cancelled=False,
        is_over=False,
    )
    details = PHRASES["en"].format_details(occasion, page=None)
    assert details.endswith("1. Coffee\n2. The report (https://example.org/report)")
