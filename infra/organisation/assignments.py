"""Maintains local copies of the membership service's role assignments.

Events can arrive in any order.
"""

from datetime import date

from sqlalchemy.orm import Mapped, mapped_column

from infra.events.event import Event

VOIDED_EVENT = "membership.assignment_voided.v1"


class AssignmentTerm:
    """Mixin that adds the start and end dates of a role assignment.

    `started_on` is None until the start event arrives. Voiding the assignment clears both dates and
    increases `revision`.
    """

    started_on: Mapped[date | None]
    ended_on: Mapped[date | None]
    revision: Mapped[int] = mapped_column(server_default="0")

    def apply(self, event: Event) -> bool:
        """Apply a start, end or void event. Events with an outdated revision are ignored.

        Returns True if the event set the start date.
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
