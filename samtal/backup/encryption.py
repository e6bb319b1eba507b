"""Encrypts and decrypts backups. Each has its own key, encrypted with the installation's data key.

The file has a JSON header line, a line with its checksum, and a Cobblestone-128 message
(https://c2sp.org/chunked-encryption). The checksum distinguishes a damaged header from a wrong key.
"""

import json
import zlib
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from io import RawIOBase
from pathlib import Path
from typing import IO, Any, cast

import click
from cryptography.cobblestone import Cobblestone128Decryptor, Cobblestone128Encryptor
from cryptography.exceptions import InvalidTag

from infra.localisation import clock
from infra.security.encryption import Cipher, KeyData

MAX_HEADER_BYTES = 2**16
READ_BYTES = 2**20


class Damaged(click.ClickException):
    def __init__(self, path: Path) -> None:
        super().__init__(
            f"{path} is incomplete, damaged or not a backup: copy it again, or use another backup."
        )


@dataclass(frozen=True, kw_only=True)
class Header:
    """A backup's unencrypted first line. It says where the key needed to decrypt it was kept."""

    taken_on: str
    key_location: str
    encrypted_key: str

    def __bytes__(self) -> bytes:
        line = json.dumps(asdict(self)).encode()
        return b"%b\n%08x\n" % (line, zlib.crc32(line))


class _Writer(RawIOBase):
    def __init__(self, target: IO[bytes], encryptor: Cobblestone128Encryptor) -> None:
        self._target = target
        self._encryptor = encryptor

    def write(self, data: Any) -> int:
        self._target.write(self._encryptor.update(data))
        return len(data)


@contextmanager
def encrypt(target: IO[bytes], cipher: Cipher, key_location: str) -> Iterator[IO[bytes]]:
    """Yield a stream that encrypts into `target`."""
    key = Cobblestone128Encryptor.generate_key()
    header = Header(
        taken_on=str(clock.today()),
        key_location=key_location,
        encrypted_key=cipher.encrypt(KeyData(key=key.hex())).decode(),
    )
    encryptor = Cobblestone128Encryptor(key, context=bytes(header))
    target.write(bytes(header))
    yield cast("IO[bytes]", _Writer(target, encryptor))
    target.write(encryptor.finalize())


def read_header(path: Path) -> Header:
    try:
        with path.open("rb") as file:
            start = file.read(MAX_HEADER_BYTES)
        header = Header(**json.loads(start.partition(b"\n")[0]))
    except PermissionError as error:
        raise click.ClickException(f"{path} cannot be read: run this as its owner.") from error
    except (OSError, TypeError, ValueError) as error:
        raise Damaged(path) from error
    if not start.startswith(bytes(header)):
        raise Damaged(path)
    return header


def decrypt(path: Path, cipher: Cipher, target: IO[bytes]) -> None:
    """Decrypt a backup. Raises InvalidToken for a wrong key, and Damaged for a corrupt file."""
    header = read_header(path)
    key = bytes.fromhex(cipher.decrypt_as(KeyData, header.encrypted_key.encode())["key"])
    decryptor = Cobblestone128Decryptor(key, context=bytes(header))
    with path.open("rb") as source:
        source.seek(len(bytes(header)))
        try:
            while data := source.read(READ_BYTES):
                target.write(decryptor.update(data))
            target.write(decryptor.finalize())
        except InvalidTag as error:
            raise Damaged(path) from error
