"""Loads the issuer's public keys for verifying tokens, from a file or over HTTP."""

import json
import time
from collections.abc import Mapping
from pathlib import Path

import jwt
import structlog
from jwt.algorithms import OKPAlgorithm

log = structlog.get_logger(__name__)

ALGORITHMS: tuple[str, ...] = ("RS256", "ES256", "EdDSA")
"""The signature algorithms that are accepted for tokens verified with a published key.

All are asymmetric, because a published symmetric key would let anyone sign tokens.
"""

MAX_AGE_SECONDS = 300.0
"""How often the keys are reloaded, so that a withdrawn key stops working."""

RETRY_SECONDS = 30.0
"""The minimum interval between reloads triggered by an unknown key."""

TIMEOUT_SECONDS = 5

SERVICE_PREFIX = "service:"
"""The prefix of a service's token subject and key id, as in `service:mail`."""


def key_set(signing_key: str, service_keys: Mapping[str, str]) -> str:
    """Return the public JWKS for these PEM private keys."""
    keys = [_public_key(pem) | {"kid": SERVICE_PREFIX + name} for name, pem in service_keys.items()]
    return json.dumps({"keys": [_public_key(signing_key), *keys]})


def _public_key(pem: str) -> dict[str, str]:
    key = OKPAlgorithm.to_jwk(OKPAlgorithm().prepare_key(pem), as_dict=True)
    return {"kty": "OKP", "crv": "Ed25519", "alg": "EdDSA", "x": key["x"]}


class PublicKeys:
    def __init__(self, source: str) -> None:
        self._source = source
        self._keys: list[jwt.PyJWK] = []
        self._read_at = float("-inf")

    def find(self, key_id: str | None, algorithm: str) -> jwt.PyJWK:
        """Return the public key that has this id and algorithm.

        If `key_id` is None, any key with this algorithm matches. Raises jwt.PyJWTError or OSError
        if no key is found.
        """
        key = self._match(key_id, algorithm)
        if time.monotonic() - self._read_at >= (MAX_AGE_SECONDS if key else RETRY_SECONDS):
            self._refresh()
            key = self._match(key_id, algorithm)
        if key is None:
            raise jwt.InvalidTokenError("unknown key id")
        return key

    def _match(self, key_id: str | None, algorithm: str) -> jwt.PyJWK | None:
        for key in self._keys:
            if key.algorithm_name == algorithm and key_id in (None, key.key_id):
                return key
        return None

    def _refresh(self) -> None:
        """Reload the keys. If the issuer is unreachable, the cached keys stay valid."""
        if self._keys:
            # Other requests keep using the cached keys during the reload.
            self._read_at = time.monotonic()
        try:
            self._keys = self._read()
        except jwt.PyJWKSetError:
            # The issuer has withdrawn all its keys.
            self._keys = []
        except (OSError, ValueError, jwt.PyJWTError) as error:
            log.warning("public_keys_unavailable", error=type(error).__name__)
            if not self._keys:
                raise
        self._read_at = time.monotonic()

    def _read(self) -> list[jwt.PyJWK]:
        if self._source.startswith(("https://", "http://")):
            client = jwt.PyJWKClient(self._source, cache_jwk_set=False, timeout=TIMEOUT_SECONDS)
            key_set = client.get_jwk_set()
        else:
            text = Path(self._source).read_text(encoding="utf-8")
            key_set = jwt.PyJWKSet.from_json(text)
        return [key for key in key_set.keys if key.algorithm_name in ALGORITHMS]
