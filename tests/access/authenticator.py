"""A WebAuthn authenticator in software, for tests without a browser."""

import json
import os
from hashlib import sha256
from urllib.parse import urlsplit

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from webauthn.helpers import bytes_to_base64url, encode_cbor

PRESENT = 0x01
VERIFIED = 0x04
HAS_KEY = 0x40
HAS_EXTENSIONS = 0x80


class Authenticator:
    """Holds one passkey. Options and credentials are JSON, as in the API."""

    def __init__(self, origin: str) -> None:
        self.origin = origin
        self.flags = PRESENT | VERIFIED
        self.count = 0
        self.extensions = b""
        self.statement: dict[str, object] = {}
        self.id = os.urandom(16)
        self._key = Ed25519PrivateKey.generate()

    def create(self, options: str) -> str:
        key = encode_cbor({1: 1, 3: -8, -1: 6, -2: self._key.public_key().public_bytes_raw()})
        data = self._data(HAS_KEY) + bytes(16) + len(self.id).to_bytes(2) + self.id + key
        data += self.extensions
        attestation = encode_cbor({"fmt": "none", "attStmt": self.statement, "authData": data})
        client = self._client("webauthn.create", options)
        return self._credential(clientDataJSON=client, attestationObject=attestation)

    def get(self, options: str) -> str:
        self.count += 1
        data = self._data() + self.extensions
        client = self._client("webauthn.get", options)
        signature = self._key.sign(data + sha256(client).digest())
        return self._credential(clientDataJSON=client, authenticatorData=data, signature=signature)

    def _data(self, flags: int = 0) -> bytes:
        host = sha256(str(urlsplit(self.origin).hostname).encode()).digest()
        flags |= HAS_EXTENSIONS if self.extensions else 0
        return host + bytes([self.flags | flags]) + self.count.to_bytes(4)

    def _client(self, kind: str, options: str) -> bytes:
        challenge = json.loads(options)["challenge"]
        return json.dumps({"type": kind, "challenge": challenge, "origin": self.origin}).encode()

    def _credential(self, **response: bytes) -> str:
        encoded = {name: bytes_to_base64url(value) for name, value in response.items()}
        ids = dict.fromkeys(("id", "rawId"), bytes_to_base64url(self.id))
        return json.dumps({**ids, "type": "public-key", "response": encoded})
