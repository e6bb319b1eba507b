"""Works out a person's date of birth and age, although the date may be inexact or unknown."""

from datetime import date

from infra.core.errors import invalid
from infra.localisation import clock
from infra.localisation.country.personal_numbers import PERSONAL_NUMBERS
from infra.programme.current import PROGRAMME
from infra.validation.partial_dates import (
    PartialDate,
    first_day,
    includes,
    last_day,
    precision_of,
    with_precision,
)
from services.membership.member_details.vault import PersonalData


def birth_date_of(birth_date: PartialDate | None, number: str | None) -> PartialDate | None:
    """Return `birth_date`, or the date in the national id `number` if that is more precise.

    With a number for 3 May 1998, both None and "1998" give that day, whereas "1997" stays "1997".
    """
    in_number = PERSONAL_NUMBERS.birth_date(number) if number else None
    if not birth_date or includes(birth_date, in_number):
        return in_number
    # A whole day that was stored as text, such as "1998-05-03", becomes a `date` here.
    return with_precision(first_day(birth_date), precision_of(birth_date))


def is_younger(person: PersonalData, age: int, today: date) -> bool | None:
    """Return whether the person is younger than `age`, or None if that cannot be determined."""
    born = birth_date_of(person["birth_date"], person["personal_number"])
    # Tuples are compared instead of dates, because 29 February may not exist in that year.
    limit = (today.year - age, today.month, today.day)
    earliest = first_day(born)
    latest = last_day(born)
    if (earliest.year, earliest.month, earliest.day) > limit:
        return True
    if (latest.year, latest.month, latest.day) <= limit:
        return False
    # The date of birth is unknown, or is a month or a year that includes the limit.
    return None


def check_minimum_age(birth_date: PartialDate) -> None:
    """Raise Invalid, with the code `too_young`, if the person is certainly below the minimum age.

    Call this only for a date that people enter about themselves. Officers and imports may record a
    younger member, because a guardian can consent outside Samtal.
    """
    age = PROGRAMME.minimum_age
    person = PersonalData(birth_date=str(birth_date), personal_number=None)
    if is_younger(person, age, clock.today()):
        message = f"The minimum age is {age}. Check the date, or ask a guardian to contact us."
        problem = invalid("birth_date", message)
        problem.code = "too_young"
        raise problem
