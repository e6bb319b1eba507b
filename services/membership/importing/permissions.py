"""Decides who may see an import.

The uploader may, and so may other callers whose token is for exactly the uploader's unit
(`who_unit`). Higher units may not, because a file can hold more data than the register. So if a
registrar in Lund uploads a file, Lund's other registrars see it, but the district's do not.

All of them need REGISTER_SCOPES, except somebody who has uploaded a file of fees only.
"""

from sqlalchemy import ColumnElement, literal

from infra.core.errors import Forbidden
from infra.programme.tree import ROOT, Tree
from infra.security.caller import Caller
from services.membership.importing.models import Import
from services.membership.member_details.permissions import PERSONAL_SCOPE

REGISTER_SCOPES = (PERSONAL_SCOPE, "membership:write")
"""The scopes needed for any import but one's own file of fees."""


def check_visible(caller: Caller, tree: Tree, upload: Import) -> None:
    """Raise Forbidden unless the caller may see the import."""
    is_uploader = upload.who == caller.subject and caller.can_access(tree, upload.who_unit or ROOT)
    if not is_uploader and upload.who_unit != caller.unit:
        raise Forbidden("The import is another unit's. Use a token for that unit.")
    if not (is_uploader and upload.is_fees_only):
        require_register_scopes(caller)


def visible_condition(caller: Caller, tree: Tree) -> ColumnElement[bool]:
    """SQL condition: the caller may see the import. It is the rule of `check_visible`."""
    is_head_office = caller.unit == ROOT
    reached_condition = Import.who_unit.in_(tree.subtree(caller.unit)) | literal(is_head_office)
    uploader_condition = (Import.who == caller.subject) & reached_condition
    if not caller.scopes.issuperset(REGISTER_SCOPES):
        return uploader_condition & Import.is_fees_only
    return (Import.who_unit == caller.unit) | uploader_condition


def require_register_scopes(caller: Caller) -> None:
    for scope in REGISTER_SCOPES:
        caller.require(scope)
