"""Generates fictional personal data for the demo's members and prospects."""

from datetime import date, timedelta
from random import Random
from typing import Any

FIRST_NAMES = (
    "Ali", "Amina", "Anders", "Anna", "Astrid", "Aylin", "Bengt", "Birgitta", "Björn", "Cecilia",
    "David", "Ebba", "Elif", "Elsa", "Emil", "Erik", "Eva", "Fatima", "Filip", "Gunilla", "Göran",
    "Hanna", "Hassan", "Ida", "Ingrid", "Ivan", "Jasmin", "Johan", "Karin", "Kerstin", "Lars",
    "Leyla", "Linnea", "Maja", "Marta", "Mats", "Mikael", "Nils", "Noor", "Olof", "Omar", "Per",
    "Rut", "Samir", "Sara", "Sofia", "Sven", "Tove", "Ulla", "Viktor", "Yusuf", "Åsa",
)  # fmt: skip
STEMS = ("Prov", "Test", "Exempel", "Demo", "Fiktiv", "Påhitt", "Skiss", "Attrapp")
ENDINGS = ("berg", "dahl", "gren", "holm", "kvist", "lund", "mark", "näs", "vall", "vik")
LAST_NAMES = tuple(stem + ending for stem in STEMS for ending in ENDINGS)
"""Every surname is evidently invented, so no name can be that of a real person."""

UNIONS = ("Byggnads", "Handels", "IF Metall", "Kommunal", "Lärarna", "Seko", "Unionen", "Vision")
INTERESTS = ("bostad", "facket", "klimat", "kultur", "skola", "trygghet", "unga", "vård", "äldre")
COMPETENCES = ("ekonomi", "it", "kampanj", "ledarskap", "matlagning", "språk", "talarvana")
UNION_SHARE = 0.4
UNION_OFFICIAL_SHARE = 0.2
YOUNG_SHARE = 0.3
MOBILE_NUMBERS = tuple(f"+4670174{number:04}" for number in range(605, 700))
FIXED_NUMBERS = (
    *(f"+46406280{number}" for number in range(400, 500)),
    *(f"+46313900{number}" for number in range(600, 700)),
    *(f"+46846500{number}" for number in range(400, 500)),
    *(f"+46980319{number}" for number in range(200, 300)),
)
"""Phone numbers that PTS, the Swedish telecom authority, reserves for fiction."""

Person = dict[str, Any]
"""The personal fields of `POST /members/batch`."""


def address_of(name: str, number: int) -> str:
    """Return an e-mail address in a domain that is reserved for examples."""
    return f"{name.lower().translate(str.maketrans('åäö ', 'aao.'))}{number}@example.org"


def draw_name(rng: Random) -> str:
    return f"{rng.choice(FIRST_NAMES)} {rng.choice(LAST_NAMES)}"


def draw(rng: Random, joined_on: date, *, new: bool = False) -> Person:
    age = rng.uniform(18, 29) if new and rng.random() < YOUNG_SHARE else rng.uniform(30, 62)
    union = rng.choice(UNIONS) if rng.random() < UNION_SHARE else None
    return {
        "name": draw_name(rng),
        "birth_date": joined_on - timedelta(days=int(age * 365.25)),
        "union": union
        and {
            "organisation": union,
            "official": rng.random() < UNION_OFFICIAL_SHARE,
            "consent_at": f"{joined_on}T08:00:00Z",
        },
        "interests": sorted(rng.sample(INTERESTS, rng.choice((0, 1, 1, 2)))),
        "competences": sorted(rng.sample(COMPETENCES, rng.choice((0, 0, 1)))),
    }
