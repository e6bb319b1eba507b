"""The least that an import can cost: reads a CSV file, encrypts each row, and loads it with COPY.

Its arguments are the file and a database's URL. It validates nothing, and builds no blind index.
"""

import csv
import io
import sys
from contextlib import closing
from pathlib import Path
from uuid import uuid4

import orjson
import psycopg2
from cryptography.fernet import Fernet

TABLE = """CREATE TABLE plain_member (
    id uuid PRIMARY KEY, unit text, joined_on date, paid_until date, personal bytea)"""


def load(path: Path, url: str) -> None:
    fernet = Fernet(Fernet.generate_key())
    lines = io.StringIO()
    with path.open(encoding="utf-8", newline="") as file:
        for row in csv.DictReader(file):
            clear = [row.pop("unit"), row.pop("joined_on"), row.pop("paid_until")]
            personal = fernet.encrypt(orjson.dumps(row)).decode()
            print(uuid4(), *clear, personal, sep="\t", file=lines)
    lines.seek(0)
    with closing(psycopg2.connect(url)) as connection, connection, connection.cursor() as cursor:
        cursor.execute(TABLE)
        cursor.copy_from(lines, "plain_member")


if __name__ == "__main__":
    load(Path(sys.argv[1]), sys.argv[2])
