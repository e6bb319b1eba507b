from collections.abc import Callable

import pytest
from sqlalchemy.orm import Session

from services.access.sign_in.single_sign_on import SignInFailed, new_sign_in, use_state


def test_sign_in_attempt_expires_after_ten_minutes(
    session: Session, travel: Callable[..., None]
) -> None:
    sign_in, secret = new_sign_in(is_own_device=False)
    session.add(sign_in)
    travel(minutes=11)
    with pytest.raises(SignInFailed, match="expired"):
        use_state(session, secret, sign_in.state)
