"""Refuses dangerous CBOR in a passkey's answer, before the `webauthn` library decodes it.

CBOR is the binary format of WebAuthn. A CBOR tag tells a decoder to build a special object, and the
library obeys it. One tag compiles a regular expression, which can block the process for a minute.
WebAuthn allows no tags, so these checks raise an error for all of them.
"""

from collections import defaultdict
from typing import Any, NoReturn

import cbor2
from webauthn import helpers

# The layout of authenticator data: https://www.w3.org/TR/webauthn-3/#sctn-authenticator-data
FLAGS_OFFSET = 32
HAS_CREDENTIAL_FLAG = 0x40
HEADER_BYTES = 37
CREDENTIAL_ID_LENGTH_OFFSET = 53
CREDENTIAL_ID_OFFSET = 55

ARRAY_START = b"\x9f"
ARRAY_END = b"\xff"


def check_attestation(attestation_object: bytes) -> None:
    """Check a new passkey's attestation object, and the authenticator data inside it."""
    check_authenticator_data(_load_untagged(attestation_object)["authData"])


def check_authenticator_data(data: bytes) -> None:
    """Raise an error unless the public key and the extensions are plain CBOR, without tags."""
    encoded = _key_and_extensions(data)
    items = _load_untagged(ARRAY_START + encoded + ARRAY_END)
    # To find where the extensions begin, the library encodes the key again and skips that many
    # bytes. If the key was sent in a longer encoding, the library would start inside the key, where
    # an attacker could have hidden a tag in a string.
    if b"".join(map(helpers.encode_cbor, items)) != encoded:
        raise ValueError("The CBOR is not in its shortest form.")


def _key_and_extensions(data: bytes) -> bytes:
    """Return the CBOR at the end of authenticator data. Only a new credential has a public key."""
    has_credential = data[FLAGS_OFFSET] & HAS_CREDENTIAL_FLAG
    if not has_credential:
        return data[HEADER_BYTES:]
    id_length = int.from_bytes(data[CREDENTIAL_ID_LENGTH_OFFSET:CREDENTIAL_ID_OFFSET])
    return data[CREDENTIAL_ID_OFFSET + id_length :]


def _load_untagged(data: bytes) -> Any:
    return cbor2.loads(data, semantic_decoders=defaultdict(lambda: _refuse_tag))


def _refuse_tag(*_: object) -> NoReturn:
    raise ValueError("WebAuthn allows no CBOR tags.")
