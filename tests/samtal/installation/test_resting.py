"""Tests that the services of an idle installation come to rest."""

from contextlib import closing
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

from services.access.service import AccessService
from services.campaign.service import CampaignService
from services.membership.service import MembershipService
from tests.support.databases import new_database


@pytest.mark.parametrize(
    ("service", "job"),
    [
        (AccessService, "sync_suspensions"),
        (CampaignService, "open_and_close"),
        (MembershipService, "publish_notices"),
    ],
)
def test_frequent_job_without_work_does_not_count_as_a_write(
    tmp_path: Path, service: Any, job: str
) -> None:
    with closing(new_database(f"sqlite:///{tmp_path}/idle.db", service.name)) as database:
        written_at = database.written_at
        getattr(service, job)(Mock(database=database))
        assert database.written_at == written_at
