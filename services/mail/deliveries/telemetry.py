from prometheus_client import Counter, Gauge

from services.mail.deliveries.models import STATES

SETTLED = Counter("samtal_mail_deliveries_total", "Deliveries that reached a state", ["state"])
WAITING = Gauge("samtal_mail_waiting", "Deliveries that wait for their first attempt")
WAIT = Gauge("samtal_mail_wait_seconds", "Age of the oldest message that waits")

# A series that begins at 1 would hide its first increase from the alerts.
for state in STATES:
    SETTLED.labels(state)
