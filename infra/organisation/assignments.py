"""Other services' copies of membership's assignments, from events in any order."""

from datetime import date

from sqlalchemy.orm import Mapped, mapped_column

from infra.events.event import Event

VOIDED_EVENT = "membership.assignment_voided.v1"


class AssignmentTerm:
    """Mixin for an assignment. Its end may become known before its start.

    `revision` says how often what was published before was voided. `started_on` is None until the
    start is known, and for a void assignment.
    """

    started_on: Mapped[date | None]
    ended_on: Mapped[date | None]
    revision: Mapped[int] = mapped_column(server_default="0")

    def apply(self, event: Event) -> bool:
        """Store a start or an end, unless a higher revision has voided it.

        Returns whether the event is the start that counts.
        """
        revision = event.data["revision"]
        if revision > self.revision:
            self.started_on = self.ended_on = None
            self.revision = revision
        if revision < self.revision or event.type == VOIDED_EVENT:
            return False
        self.started_on = event.data.get("started_on", self.started_on)
        self.ended_on = event.data.get("ended_on", self.ended_on)
        return "started_on" in event.data
