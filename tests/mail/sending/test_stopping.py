"""A message is sent only while its author has the right to send it."""

from uuid import uuid4

import pytest
from sqlalchemy import select

from infra.contracts.recipients import Authority, AuthorityRequest
from infra.domain.organisation.role_scopes import SCOPES_OF_RESPONSIBILITIES
from infra.security.scopes import CONNECTION_SCOPES
from services.mail.messages.models import Message
from services.mail.sending.preparation import prepare_messages
from services.mail.sending.stopping import confirm_message
from services.mail.texts.kinds import ACTIVITY, MAILING
from tests.mail.harness import MailHarness
from tests.membership.factories.officers import acting_as


def test_checked_responsibilities_are_those_that_grant_the_scopes() -> None:
    def granting(scope: str) -> set[str]:
        assert scope not in CONNECTION_SCOPES
        return {name for name, scopes in SCOPES_OF_RESPONSIBILITIES.items() if scope in scopes}

    invitation = ACTIVITY.sent_by_officers
    assert set(MAILING.sent_by_officers.responsibilities) == granting("mail:send")
    assert set(invitation.responsibilities) == granting("mail:send")
    may_invite = {*invitation.responsibilities, *invitation.responsibilities_for_chosen}
    assert may_invite == granting("mail:send") | granting("mail:invite")


@pytest.mark.slow
def test_prepared_mailing_waits_until_a_chair_confirms_it(mail_harness: MailHarness) -> None:
    people = [mail_harness.person() for _ in range(3)]
    chair = uuid4()
    allowed = {None, str(chair)}

    def ask(_: object, request: AuthorityRequest) -> Authority:
        return Authority(is_held=request.author in allowed, chair_unit="1280", chair_ids=[chair])

    mail_harness.lookups.ask = ask
    with acting_as(uuid4(), "1280", "secretary"):
        mail_harness.write()
    allowed.remove(None)
    mail_harness.send()
    assert {mail_harness.state_of(person) for person in people} == {("suppressed", "stopped")}

    with acting_as(chair, "1280", "chair"), mail_harness.database.transaction() as session:
        confirm_message(session, session.scalars(select(Message).filter_by(kind="mailing")).one())
    while prepare_messages(mail_harness.database, mail_harness.lookups):
        pass
    mail_harness.send()
    assert {mail_harness.state_of(person).state for person in people} == {"sent"}
