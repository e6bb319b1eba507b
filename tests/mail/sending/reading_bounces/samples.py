"""Notifications in the formats of common mail servers."""

from email.headerregistry import Address
from pathlib import Path
from uuid import UUID

BOUNCE_ADDRESS = Address(addr_spec="studs@parti.example")


def notification(name: str, delivery_id: UUID) -> bytes:
    raw = (Path(__file__).parent / "notifications" / f"{name}.eml").read_bytes()
    address = f"studs+{delivery_id.hex}@parti.example"
    return raw.replace(b"RETURN_ADDRESS", address.encode()).replace(b"\n", b"\r\n")


def plain_notice(delivery_id: UUID, headers: str, text: str) -> bytes:
    raw = f"To: studs+{delivery_id.hex}@parti.example\n{headers}\n\n{text}\n"
    return raw.replace("\n", "\r\n").encode()


def complaint(delivery_id: UUID, feedback: str = "abuse") -> bytes:
    return notification("complaint", delivery_id).replace(b"FEEDBACK", feedback.encode())
