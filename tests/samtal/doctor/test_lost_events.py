"""The doctor reports lost events until the operator acknowledges them."""

from contextlib import closing

from infra.database import Database
from infra.events.losses import EventLoss
from infra.localisation import clock
from tests.conftest import System
from tests.samtal.in_process import operate


def test_loss_is_reported_with_what_to_check_until_it_is_acknowledged(embedded: System) -> None:
    running = embedded.running["access"]
    database = Database(f"sqlite:///{running.env['SAMTAL_HOME']}/access.db", "access")
    with closing(database), database.transaction() as session:
        place = {"source": "membership", "epoch": "earlier", "after": 7}
        session.add(EventLoss(**place, count=2, acknowledged=0, found_at=clock.now()))

    connection = {"name": "too_early", "scopes": [], "unit": "SE"}
    refusal = embedded.call("POST", "access", "/connections", connection)
    warning = operate(running, "doctor", ok=False).stdout
    assert (
        "2 events that membership has lost" in operate(running, "acknowledge-loss", "access").stdout
    )

    assert "access has handled 2 events that membership has lost" in warning
    assert refusal.status_code == 503
    assert "ended roles" in warning
    assert "samtal acknowledge-loss access" in warning
    assert "has lost" not in operate(running, "doctor", ok=None).stdout
    assert "samtal rebuild" in operate(running, "acknowledge-loss", "metrics", ok=False).stderr
