"""Mail that has not left when a backup is taken, and leaves before the restore."""

from collections import Counter
from uuid import uuid4

from infra.localisation import clock
from tests.conftest import System
from tests.samtal.backup.installation import get
from tests.servers.smtp import SmtpServer
from tests.support.process import eventually

BRANCH = "2580"


def join_today(system: System, name: str) -> None:
    body = {"id": str(uuid4()), "unit": BRANCH, "joined_on": str(clock.today()), "name": name}
    body |= {"source": "digital", "email": f"{name}@example.se"}
    assert system.call("POST", "membership", "/members", body).status_code == 201


def queue_mail(system: System) -> str:
    """Leave a welcome and a mailing waiting for a server that is down. Returns the mailing's id."""
    system.settle()
    join_today(system, "waited")
    body = {"unit": BRANCH, "subject": "Nytt", "text": "Hej!"}
    mailing = system.call("POST", "mail", "/mailings", body).json()
    eventually(lambda: get(system, "mail", "/status")["waiting"] == 2, "both wait")
    return mailing["id"]


def count_received(smtp: SmtpServer) -> Counter[str]:
    return Counter(mail.recipient.partition("@")[0] for mail in smtp.received())


def check_only_new_mail_leaves(system: System, smtp: SmtpServer, mailing_id: str) -> None:
    join_today(system, "new")
    eventually(lambda: count_received(smtp)["new"], "new mail is sent")
    eventually(lambda: get(system, "mail", "/status")["waiting"] == 0, "nothing waits")
    assert count_received(smtp) == {"waited": 2, "unheard": 1, "new": 1}
    deliveries = get(system, "mail", f"/messages/{mailing_id}")["deliveries"]
    assert deliveries == [{"state": "unknown", "reason": "restored", "count": 1}]
