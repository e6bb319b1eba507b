"""Notes which enrolments a departure or a merge has taken a seat from, for its undo to name.

An enrolment that a departure has already withdrawn may have had a seat, so it gets the note.
"""

import sqlalchemy as sa
from alembic import op

revision = "lost_seats"
down_revision = "enrolment_change"


def upgrade() -> None:
    op.add_column(
        "enrolment",
        sa.Column("has_lost_seat", sa.Boolean, nullable=False, server_default=sa.false()),
    )
    op.execute(
        "UPDATE enrolment SET has_lost_seat = true "
        "WHERE id IN (SELECT enrolment_id FROM released_seat)"
    )
