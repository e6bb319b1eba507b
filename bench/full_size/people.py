"""Invents people, and writes the files that a registrar imports. A number gives the same person."""

import csv
import io
from collections.abc import Iterable, Iterator
from datetime import date, timedelta
from random import Random

import xlsxwriter
from stdnum.luhn import calc_check_digit

from bench.history import UNITS
from bench.register import ENDINGS, FIRST_NAMES, STEMS
from infra.localisation import clock

BIRTH_DAYS = 23_003
Table = Iterable[Iterable[str]]


def person(number: int) -> dict[str, str]:
    random = Random(number)
    first_names = " ".join(random.sample(FIRST_NAMES, 2))
    born = date(1940, 1, 1) + timedelta(days=number * 7 % BIRTH_DAYS)
    digits = f"{born:%y%m%d}{number // BIRTH_DAYS + 1:03}"
    return {
        "name": f"{first_names} {random.choice(STEMS)}{random.choice(ENDINGS)}",
        "email": f"medlem.{number}@example.se",
        "phone": f"+4670{number:07}",
        "street": f"Storgatan {number % 99 + 1}",
        "postal_code": "111 22",
        "city": "Stockholm",
        "birth_date": str(born),
        "member_number": str(1_000_000 + number),
        "personal_number": f"{born:%Y%m%d}{digits[6:]}{calc_check_digit(digits)}",
    }


def register_table(numbers: range) -> Iterator[list[str]]:
    yield ["unit", "joined_on", "paid_until", *person(0)]
    paid_until = date(clock.today().year, 12, 31)
    for number in numbers:
        unit = UNITS[number % len(UNITS)]
        joined_on = date(2008, 1, 1) + timedelta(days=number * 13 % 6000)
        yield [unit, str(joined_on), str(paid_until), *person(number).values()]


def fee_table(numbers: range) -> Iterator[list[str]]:
    yield ["member_number", "name", "paid_until"]
    paid_until = date(clock.today().year + 1, 12, 31)
    for number in numbers:
        details = person(number)
        yield [details["member_number"], details["name"], str(paid_until)]


def as_csv(table: Table) -> bytes:
    text = io.StringIO()
    csv.writer(text).writerows(table)
    return text.getvalue().encode()


def as_workbook(table: Table) -> bytes:
    file = io.BytesIO()
    with xlsxwriter.Workbook(file, {"in_memory": True, "strings_to_urls": False}) as workbook:
        sheet = workbook.add_worksheet()
        for number, row in enumerate(table):
            sheet.write_row(number, 0, row)
    return file.getvalue()
