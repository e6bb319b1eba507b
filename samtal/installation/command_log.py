"""Records the commands that change a database without the API, for the party's chairs."""

from typing import Literal

from sqlalchemy.orm import Session

from infra.database.change_log import Action, ChangeEntry
from infra.programme.tree import ROOT
from samtal.client import CALLER

Command = Literal[
    "acknowledge_loss",
    "confirm_clock",
    "finish_restore",
    "migrate",
    "restore_backup",
    "rotate_keys",
]


def record_command(session: Session, command: Command) -> None:
    session.add(ChangeEntry(**Action(command, CALLER, ROOT, is_person=False).as_entry()))
