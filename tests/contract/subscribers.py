"""Builds services whose event handlers can be called without a container."""

import os
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from cryptography.fernet import Fernet

from infra.domain.organisation.units import load_tree
from infra.security.encryption import Cipher
from samtal.installation.run import service_class
from services.membership.member_details.vault import BlindIndex, Vault

KEYS = [Fernet.generate_key().decode()]
VAULT = Vault(Cipher(KEYS), BlindIndex(b"a key for tests"))
NO_FOLDER = Path(os.devnull)


def new_service(name: str) -> Any:
    service = service_class(name)()
    service.units = SimpleNamespace(tree=load_tree)
    service.settings = SimpleNamespace(secrets=SimpleNamespace(data_keys=KEYS), home=NO_FOLDER)
    service.vaults = SimpleNamespace(open_in=lambda _: VAULT)
    return service
