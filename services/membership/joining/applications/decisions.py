"""Lets a registrar decline an application. Approving one is in `register/admissions.py`."""

from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound
from infra.events import outbox
from infra.programme.tree import Tree
from infra.security.caller import Caller
from services.membership.events import MailRequested
from services.membership.joining.applications.models import (
    Application,
)


def check_application(caller: Caller, tree: Tree, application: Application) -> None:
    """Raise an error unless the caller may approve or decline the application."""
    caller.require_access(tree, application.unit)
    if application.status == "unconfirmed":
        raise NotFound("There is no such application.")


def decline(session: Session, application: Application) -> None:
    if application.status == "joined":
        raise Conflict("already_joined", "The applicant has joined. End the membership instead.")
    if application.status == "waiting":
        application.set_status("declined")
        outbox.append(session, MailRequested(kind="joining_declined", to_ids=[application.id]))
