"""The doctor reports lost events until the operator acknowledges them."""

from contextlib import closing
from pathlib import Path

from infra.database import Database
from infra.events.losses import EventLoss, unacknowledged
from infra.localisation import clock
from tests.conftest import System
from tests.samtal.in_process import operate, samtal


def test_loss_is_reported_with_what_to_check_until_it_is_acknowledged(embedded: System) -> None:
    running = embedded.running["access"]
    for service in ("access", "training"):
        database = Database(f"sqlite:///{running.env['SAMTAL_HOME']}/{service}.db", service)
        with closing(database), database.transaction() as session:
            place = {"source": "membership", "epoch": "earlier", "after": 7}
            session.add(EventLoss(**place, count=2, acknowledged=0, found_at=clock.now()))

    connection = {"name": "too_early", "scopes": [], "unit": "SE"}
    refusal = embedded.call("POST", "access", "/connections", connection)
    warning = operate(running, "doctor", ok=False).stdout
    assert "access had handled: 2" in operate(running, "acknowledge-loss").stdout

    assert "membership has lost events that were already handled" in warning
    assert "2 in access" in warning
    assert "2 in training" in warning
    assert refusal.status_code == 503
    assert warning.count("ended roles") == warning.count("samtal acknowledge-loss") == 1
    assert "has lost" not in operate(running, "doctor", ok=None).stdout


def test_loss_in_the_counters_cannot_be_acknowledged(tmp_path: Path) -> None:
    samtal(["migrate"], tmp_path, {})
    with closing(Database(f"sqlite:///{tmp_path}/metrics.db", "metrics")) as database:
        with database.transaction() as session:
            place = {"source": "campaign", "epoch": "earlier", "after": 7}
            session.add(EventLoss(**place, count=2, acknowledged=0, found_at=clock.now()))
        assert "samtal rebuild" in samtal(["acknowledge-loss"], tmp_path, {}).stdout
        with database.read_only() as session:
            assert unacknowledged(session)
