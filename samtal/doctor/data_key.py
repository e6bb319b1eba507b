"""Checks that the data key decrypts the register."""

from sqlalchemy import inspect

from infra.config import Config
from infra.security.encryption import Cipher
from samtal.doctor.finding import Finding
from samtal.installation.migrate import open_database
from services.membership.member_details.index_keys import BlindKey, check_key
from services.membership.member_details.vault import WrongDataKey

NAME = "data key"


def finding(settings: Config) -> Finding:
    """Check that the data key given to this command decrypts the member register."""
    if not settings.secrets.data_keys:
        return Finding(True, NAME, "not checked: this command has no SAMTAL_DATA_KEY")
    try:
        return Finding(True, NAME, _check(settings))
    except WrongDataKey:
        text = (
            "does not decrypt the register. Set SAMTAL_DATA_KEY or SAMTAL_DATA_KEY_FILE to the "
            "keys that encrypted it, for this command and for membership. Do not create a new "
            "key"
        )
        return Finding(False, NAME, text)


def _check(settings: Config) -> str:
    if settings.embedded and not (settings.home / "membership.db").exists():
        return "nothing is encrypted yet"
    with open_database(settings, "membership") as database, database.read_only() as session:
        if not inspect(session.connection()).has_table(BlindKey.__tablename__):
            return "nothing is encrypted yet"
        check_key(session, Cipher(settings.secrets.data_keys))
    return "fits the register"
