"""Tests membership with nameko's own tools."""

from dataclasses import replace

import pytest
from nameko.testing.services import entrypoint_hook, worker_factory

from infra import config
from infra.core.errors import Forbidden
from infra.localisation import clock
from infra.security.caller import Caller
from infra.transport.workers import container_config
from services.membership.member_details.schemas import MemberRequest
from services.membership.service import MembershipService

CALLER = Caller("test", frozenset({"membership:register"}), unit="1280", expires=0)
ASA = MemberRequest(name="Åsa Provgren", unit="1280", joined_on=clock.today(), source="digital")


def test_personal_number_needs_its_scope():
    service = worker_factory(MembershipService, caller=CALLER)
    with pytest.raises(Forbidden, match="membership:personal"):
        service.join(replace(ASA, personal_number="198001021231"))
    service.vaults.open().encrypt.assert_not_called()


def test_caller_registers_members_only_in_its_unit(container_factory):
    container = container_factory(MembershipService, container_config(config.load(), "membership"))
    container.start()
    with entrypoint_hook(container, "join", context_data={"caller": CALLER}) as join:
        assert join(ASA).value.unit == "1280"
        with pytest.raises(Forbidden):
            join(replace(ASA, unit="0180"))
