"""Inserts invented members straight into membership's tables, and appoints chairs."""

from contextlib import closing
from datetime import timedelta
from random import Random
from typing import Any, cast
from uuid import UUID, uuid4

from sqlalchemy import text
from sqlalchemy.orm import Session

from bench.screens import LARGEST_BRANCH
from bench.system import BRANCHES, DISTRICT_OF
from infra.core.chunks import in_chunks
from infra.database import Database
from infra.database.bulk import insert_all
from infra.database.changes import CHANGED
from infra.localisation import clock
from infra.security.encryption import Cipher
from services.membership.member_details.index_keys import Vaults
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import personal_values
from services.membership.member_details.name_index import index_names
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.roles.willingness import TaskConsent
from services.membership.welcome.onboarding import Journey
from tests.support import process
from tests.support.process import ServiceProcess, eventually

FIRST_NAMES = ("Anna", "Anders", "Erik", "Maria", "Omar", "Åsa", "Linnéa", "Yusuf", "Karin", "Lars")
STEMS = ("Berg", "Lind", "Ny", "Öst", "Sjö", "Ek", "Holm", "Ström", "Dal", "Ask", "Ljung", "Ål")
ENDINGS = ("gren", "kvist", "lund", "man", "berg", "blad", "stedt", "dahl")


def seed(url: str, members: int) -> None:
    """Every tenth member is in the largest branch, and every third has come to an activity."""
    random = Random(1)
    with closing(Database(url, "membership")) as database:
        vault = Vaults(Cipher([process.DATA_KEY])).open(database)
        for numbers in in_chunks(range(members), 2000):
            with database.transaction() as session:
                insert_members(session, vault, random, numbers)
                # Otherwise an event per member would be published during the measurements.
                session.info.pop(CHANGED, None)
        if not database.is_sqlite:
            with database.transaction() as session:
                session.execute(text("ANALYZE"))


def insert_members(session: Session, vault: Vault, random: Random, numbers: list[int]) -> None:
    names: dict[UUID, str] = {}
    members = []
    for number in numbers:
        name = f"{random.choice(FIRST_NAMES)} {random.choice(STEMS)}{random.choice(ENDINGS)}"
        members.append(member_row(vault, random, number, name))
        names[members[-1]["id"]] = name
    insert_all(session, Member, members)
    index_names(session, vault, names)
    ids = list(names)
    consent = {"tasks": True, "offices": False, "consent_at": clock.now()}
    came = [{"member_id": member_id, "first_activity_on": clock.today()} for member_id in ids[::3]]
    insert_all(session, Journey, came)
    insert_all(
        session, TaskConsent, [{"member_id": member_id, **consent} for member_id in ids[::21]]
    )


def member_row(vault: Vault, random: Random, number: int, name: str) -> dict[str, Any]:
    unit = random.choice(BRANCHES) if number % 10 else LARGEST_BRANCH
    email = f"medlem.{number}@example.se"
    phone = f"+4670{number:07}"
    personal = PersonalData(name=name, email=email, phone=phone)
    personal |= {"street": f"Storgatan {number % 99}", "postal_code": "111 22", "city": "Stockholm"}
    return {
        "id": uuid4(),
        "unit": unit,
        "joined_unit": unit,
        "confirmed_at": clock.now(),
        "status": "member",
        "source": "import",
        "joined_on": clock.today() - timedelta(days=random.randrange(7000)),
        "paid_until": clock.today() + timedelta(days=random.randrange(-30, 365)),
        "interests": random.sample(("skola", "vård"), random.randrange(3)),
        "competences": [],
        "personal": vault.encrypt(cast("PersonalData", personal_values(personal))),
        "email_index": vault.index("email", email),
        "phone_index": vault.index("phone", phone),
    }


def appoint_chair(running: ServiceProcess, unit: str) -> str:
    chair_id = str(uuid4())
    today = str(clock.today())
    home = next(branch for branch in BRANCHES if unit in (branch, DISTRICT_OF[branch], "SE"))
    person = {"name": "Sara Testberg", "email": f"sara.{unit}@example.se", "source": "import"}
    for path, body in {
        "/members": {"id": chair_id, "unit": home, "joined_on": today, **person},
        "/roles": {"member_id": chair_id, "unit": unit, "role": "chair", "started_on": today},
    }.items():
        running.call("POST", "membership", path, body).raise_for_status()
    holders = f"/holders?unit={unit}&own=true"
    eventually(lambda: running.call("GET", "access", holders).json().get("items"), "a chair")
    return chair_id
