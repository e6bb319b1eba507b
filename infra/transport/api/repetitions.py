"""Answers the repetition of a stable write from the receipt of its first attempt.

For example, a fee system records a payment with an `Idempotency-Key`, and never gets the answer. A
treasurer takes the payment back. When the fee system repeats its request, it gets the answer that
it missed, and the payment stays taken back.

A stored answer is withheld if a person in it has been erased, or if the caller has lost one of the
rights that it had: a scope of this service, or access to a unit or a person in the answer.
"""

import hashlib
import hmac
import re
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from typing import Any, Protocol, TypedDict, cast
from uuid import UUID

import orjson
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.database import Created
from infra.database.receipts import Receipt, claim_key, fill_receipt
from infra.programme.tree import ROOT
from infra.security.caller import Caller
from infra.security.context import KeyedWrite
from infra.security.encryption import Kind, Record
from infra.transport.api.declaration import IDEMPOTENCY_KEY, Route
from infra.transport.api.results import RawResponse, as_json

KEY = re.compile(r"[ -~]{1,255}")
ID_IN_JSON = re.compile(r'"([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})"')
UNIT_FIELDS = ("unit", "code")

REUSED = "The key has been used for another request. Send a new key with each new request."
WITHHELD = (
    "A request with this key has already been carried out, so do not send it again. Its answer is "
    "withheld, because somebody in it has been erased, or the token has lost the right to it."
)


class Content(TypedDict):
    """What a receipt stores. `digest` identifies the request, and the rest is its answer.

    `scopes` are the caller's in this service, and `hidden` the units and people in the answer that
    its token did not cover, such as the unit of another branch's open course session.
    """

    digest: str
    status: int
    body: str
    scopes: list[str]
    hidden: list[str]


class ReceiptVault(Protocol):
    """Protects a service's receipts in the way that its records are protected."""

    def index(self, kind: str, value: str) -> bytes: ...
    def encrypt(self, data: Record) -> bytes: ...
    def decrypt_as(self, kind: type[Kind], encrypted: bytes) -> Kind: ...


class NoVault:
    """The ReceiptVault of a service whose stable records are stored in clear text."""

    def index(self, kind: str, value: str) -> bytes:
        return hashlib.sha256(f"{kind}:{value}".encode()).digest()

    def encrypt(self, data: Record) -> bytes:
        return orjson.dumps(data)

    def decrypt_as(self, kind: type[Kind], encrypted: bytes) -> Kind:
        return cast("Kind", orjson.loads(encrypted))


def read_key(route: Route, caller: Caller | None, key: object, *sent: object) -> KeyedWrite | None:
    """Describe a system's stable write that has a key, or return None for any other request.

    `sent` is the request's path values, query and body. They are hashed as they were sent, because
    validation fills in values that differ each time, such as a new id or today's date.
    """
    if key is None or not route.gives_receipt_to(caller):
        return None
    # The IETF's draft puts the key in quotes, and most clients do not.
    text = key.removeprefix('"').removesuffix('"') if isinstance(key, str) else ""
    if not KEY.fullmatch(text):
        raise invalid(IDEMPOTENCY_KEY, "Send 1 to 255 printable ASCII characters, such as a UUID.")
    request = orjson.dumps([route.method, route.url, *sent], option=orjson.OPT_SORT_KEYS)
    return KeyedWrite(text, hmac.digest(text.encode(), request, "sha256").hex())


@dataclass(frozen=True)
class Attempt:
    """One attempt at a write that has a key. `path_values` are the values in its URL."""

    service: Any
    route: Route
    write: KeyedWrite
    vault: ReceiptVault
    path_values: Mapping[str, object]

    def run_once(self, session: Session, run: Callable[[], object]) -> RawResponse:
        """Call `run` and store its answer, unless an earlier attempt has done so."""
        name = f"{self.service.caller.subject}\n{self.write.key}"
        claimed = claim_key(session, self.vault.index("idempotency key", name))
        if isinstance(claimed, Receipt):
            return self._answer_again(session, claimed)
        result = run()
        session.flush()
        body = as_json(result, self.route.response).decode()
        content = Content(
            digest=self.write.digest,
            status=201 if isinstance(result, Created) and result.is_new else 200,
            body=body,
            scopes=sorted(self._own_scopes()),
            hidden=sorted(self._find_hidden(session, body)),
        )
        fill_receipt(session, claimed, self.vault.encrypt(content), self._mentioned_ids(body))
        return RawResponse(body.encode(), "application/json", content["status"])

    def _answer_again(self, session: Session, receipt: Receipt) -> RawResponse:
        if receipt.content is None:
            raise Conflict("answer_withheld", WITHHELD)
        content = self.vault.decrypt_as(Content, receipt.content)
        if content["digest"] != self.write.digest:
            problem = invalid(IDEMPOTENCY_KEY, REUSED)
            problem.code = "idempotency_key_reused"
            raise problem
        newly_hidden = self._find_hidden(session, content["body"]).difference(content["hidden"])
        if newly_hidden or not self._own_scopes().issuperset(content["scopes"]):
            raise Conflict("answer_withheld", WITHHELD)
        body = content["body"].encode()
        headers = {"Idempotent-Replayed": "true"}
        return RawResponse(body, "application/json", content["status"], headers=headers)

    def _own_scopes(self) -> set[str]:
        prefix = f"{self.service.name}:"
        return {scope for scope in self.service.caller.scopes if scope.startswith(prefix)}

    def _mentioned_ids(self, body: str) -> Collection[UUID]:
        in_url = {value for value in self.path_values.values() if isinstance(value, UUID)}
        return in_url.union(map(UUID, ID_IN_JSON.findall(body)))

    def _find_hidden(self, session: Session, body: str) -> set[str]:
        """Return the answer's units and people that the token does not cover, by code or id."""
        caller = self.service.caller
        if caller.unit == ROOT:
            return set()
        answer = orjson.loads(body)
        units = {answer[field]: answer[field] for field in UNIT_FIELDS if answer.get(field)}
        units |= self.service.find_units_of_people(session, self._mentioned_ids(body))
        tree = self.service.unit_tree(session)
        return {str(name) for name, unit in units.items() if not caller.can_access(tree, unit)}
