from collections.abc import Callable
from uuid import uuid4

from sqlalchemy.orm import Session

from infra.correspondence.sign_in import AddressOwner
from services.access.codes.use_cases import create_code, try_code

OWNER = AddressOwner(member_id=uuid4(), address_id=uuid4())


def test_code_expires_after_fifteen_minutes(session: Session, travel: Callable[..., None]) -> None:
    cookie, message = create_code(session, "", [OWNER])
    travel(minutes=14)
    assert try_code(session, cookie, message.secret)[0] is not None
    travel(minutes=1)
    assert try_code(session, cookie, message.secret) == (None, 0)


def test_lucky_guess_at_unknown_address_fails(session: Session) -> None:
    cookie, message = create_code(session, "", [])
    assert try_code(session, cookie, message.secret) == (None, 4)


def test_planted_cookie_is_replaced(session: Session) -> None:
    assert create_code(session, "planted", [OWNER])[0] != "planted"
