"""The readable export has words for the values that the services store from fixed lists."""

import re
from itertools import chain
from typing import get_args

import pytest

from infra.localisation.texts import CATALOGUES
from infra.programme.vocabulary import ARENAS, SOURCES
from samtal.importing import upload
from samtal.installation import leader_record
from samtal.party import affected_people
from services.access.sessions.models import Method
from services.campaign.activities.models import LEADER_ANSWERS
from services.campaign.activities.signups.schemas import SIGNUP_STATUSES
from services.mail.messages import deliveries
from services.membership.importing import chunks
from services.membership.joining.applications.models import Status
from services.membership.joining.prospects import models as prospects
from services.membership.joining.prospects.entrypoints import REGISTERING
from services.membership.member_details.access_log import ACCESS_KINDS
from services.membership.member_details.audit_log import AUDIT_KINDS
from services.membership.member_details.events import DEPARTURE_REASONS
from services.membership.member_details.member_fields import PERSONAL_FIELDS, UPDATABLE_COLUMNS
from services.membership.register.address_check import APPOINTING
from services.membership.register.fee_system.changes import PLAIN_FIELDS
from services.membership.register.merging.comparison_log import NEUTRAL_PURPOSE
from services.membership.register.merging.entrypoints import COMPARISON_PURPOSE
from services.membership.roles.events import SPHERES
from services.membership.welcome import calls
from services.training.enrolments import models as enrolments
from services.training.obligations.events import STATUSES
from services.training.obligations.schemas import CHANNELS
from tests.support.process import PROJECT

LISTS = (
    ACCESS_KINDS,
    ARENAS,
    AUDIT_KINDS,
    CHANNELS,
    DEPARTURE_REASONS,
    LEADER_ANSWERS,
    SIGNUP_STATUSES,
    SOURCES,
    SPHERES,
    STATUSES,
    calls.ANSWERS,
    deliveries.STATES,
    *deliveries.REASONS.values(),
    enrolments.STATES,
    get_args(Method),
    get_args(Status),
    prospects.ANSWERS,
    prospects.WISHES,
)


def keys_of(group: str) -> set[str]:
    source = (PROJECT / "web/texts/export/en.js").read_text("utf-8")
    return set(re.findall(rf'"{group}\.(\w+)":', source))


def test_every_listed_value_has_a_word() -> None:
    assert set(chain(*LISTS)) - keys_of("word") == set()


def test_every_detail_whose_change_is_noted_has_a_label() -> None:
    assert {*PERSONAL_FIELDS, *UPDATABLE_COLUMNS, *PLAIN_FIELDS} - keys_of("label") == set()


@pytest.mark.parametrize(
    "purpose",
    [
        APPOINTING,
        COMPARISON_PURPOSE,
        NEUTRAL_PURPOSE,
        REGISTERING,
        affected_people.PURPOSE,
        chunks.PURPOSE,
        leader_record.PURPOSE["X-Purpose"],
        upload.PURPOSE["X-Purpose"],
    ],
)
def test_samtals_own_purpose_can_be_translated(purpose: str) -> None:
    assert f'"{purpose}"' in (PROJECT / "web/texts/stored/en.js").read_text("utf-8")


@pytest.mark.parametrize("language", CATALOGUES)
def test_translated_purposes_have_the_same_words_on_the_pages(language: str) -> None:
    source = (PROJECT / f"web/texts/stored/{language}.js").read_text("utf-8")
    purposes = CATALOGUES[language]["purposes"].values()
    assert [purpose for purpose in purposes if f'"{purpose}"' not in source] == []
