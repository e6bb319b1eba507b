"""Renames the variable `things` to `to_dos` in the party's own wording of Monday's mail.

Only a template of format 1 can have that variable, so format 2 stays as it is.
"""

import re

import sqlalchemy as sa
from alembic import op

revision = "from_format_1"
down_revision = "initial"

TAG = re.compile(r"{{.*?}}|{%.*?%}", re.DOTALL)

templates = sa.table("mail_template", *map(sa.column, ("kind", "language", "subject", "text")))


def upgrade() -> None:
    connection = op.get_bind()
    for row in connection.execute(sa.select(templates)).all():
        subject, text = _renamed(row.subject), _renamed(row.text)
        if (subject, text) != (row.subject, row.text):
            own = templates.update().filter_by(kind=row.kind, language=row.language)
            connection.execute(own.values(subject=subject, text=text))


def _renamed(source: str) -> str:
    """Rename the variable inside Jinja's tags. Elsewhere, "things" is the party's own word."""
    return TAG.sub(lambda tag: re.sub(r"\bthings\b", "to_dos", tag[0]), source)
