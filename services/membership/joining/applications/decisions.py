"""Declines applications, and logs decisions. Approving is in `register/admissions.py`."""

import structlog
from sqlalchemy import event
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound
from infra.events import outbox
from infra.programme.tree import Tree
from infra.security.caller import Caller
from services.membership.events import MailRequested
from services.membership.joining.applications.models import (
    Application,
)

log = structlog.get_logger(__name__)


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
        log_decision(session, application)
        outbox.append(session, MailRequested(kind="joining_declined", to_ids=[application.id]))


def log_decision(session: Session, application: Application) -> None:
    """At the commit, log the line that links this request to the one that sent the form."""
    fields = {"status": application.status, "form_request_id": application.request_id}

    @event.listens_for(session, "after_commit")
    def write(_: Session) -> None:
        if not session.in_nested_transaction():
            log.info("application_processed", **fields)
