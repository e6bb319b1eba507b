"""Encrypted data is unreadable without a key, and keys can be rotated."""

import pytest
from cryptography.fernet import Fernet, InvalidToken

from infra.security.encryption import Cipher

OLD, NEW = (Fernet.generate_key().decode() for _ in range(2))


def test_encrypted_data_can_be_decrypted() -> None:
    person = {"name": "Åsa \U0001f339", "union": {"official": True}, "email": None}

    encrypted = Cipher([OLD]).encrypt(person)

    assert b"name" not in encrypted
    assert Cipher([OLD]).decrypt(encrypted) == person


def test_old_data_can_be_decrypted_after_key_is_added() -> None:
    before = Cipher([OLD]).encrypt({"name": "x"})

    both = Cipher([NEW, OLD])

    assert both.decrypt(before) == {"name": "x"}
    assert Cipher([NEW]).decrypt(both.encrypt({"name": "y"})) == {"name": "y"}


def test_wrong_key_cannot_decrypt() -> None:
    with pytest.raises(InvalidToken):
        Cipher([NEW]).decrypt(Cipher([OLD]).encrypt({"name": "x"}))


def test_rotation_reencrypts_only_data_encrypted_with_old_key() -> None:
    before = Cipher([OLD]).encrypt({"name": "x"})
    after = Cipher([NEW]).encrypt({"name": "y"})
    both = Cipher([NEW, OLD])

    rotated = both.rotate(before)

    assert Cipher([NEW]).decrypt(rotated) == {"name": "x"}
    assert both.rotate(rotated) == rotated
    assert both.rotate(after) == after
    with pytest.raises(InvalidToken):
        Cipher([NEW]).rotate(before)
