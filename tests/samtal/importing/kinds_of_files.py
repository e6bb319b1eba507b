"""Each kind of table that people bring: a fresh sample, its way in, and what Samtal made of it."""

from abc import ABC, abstractmethod
from datetime import date
from itertools import count
from pathlib import Path
from typing import Any, NamedTuple
from uuid import uuid4

from infra.localisation import clock
from tests.infra.tables.spreadsheets import Cell
from tests.samtal.importing.untidy_forms import Rows, Sample
from tests.samtal.in_process import operate
from tests.support.process import ServiceProcess
from tests.support.table_uploads import read_table

NAMES = ("Åse Öqvist", "Märit Sjöö", "Asbjörn Ängmo", "Göte Håård")
DAYS = (date(2025, 3, 4), date(2025, 11, 25), date(2024, 2, 29), date(2023, 5, 6))
MEMBER_NUMBERS = count(881_001)


class Outcome(NamedTuple):
    is_whole: bool
    """Whether Samtal took the file without stopping or rejecting a row."""
    said: str


class Kind(ABC):
    sample: Sample

    def __init__(self, running: ServiceProcess) -> None:
        self.running = running

    @abstractmethod
    def send(self, file: Path, options: dict[str, str]) -> Outcome: ...

    @abstractmethod
    def result(self) -> Rows:
        """Return all that Samtal has taken from the file, in the shape of the sample's rows."""

    @abstractmethod
    def offers_choice(self, outcome: Outcome, option: str, answer: str) -> bool:
        """Return whether Samtal has stored nothing, and lets the person give this answer."""

    def set_sample(self, header: str, rows: Rows) -> None:
        self.sample = Sample([*header.split(";")], rows[:-1], outdated=rows[-1])


class Imported(Kind):
    """A kind that `samtal import` stores. Each has a branch of its own."""

    arguments: tuple[str, ...]
    unit: str

    def send(self, file: Path, options: dict[str, str]) -> Outcome:
        flags = [f"--{name}={value}" for name, value in options.items()]
        process = operate(self.running, "import", *self.arguments, file, *flags, ok=None)
        return Outcome(process.returncode == 0, process.stdout + process.stderr)

    def offers_choice(self, outcome: Outcome, option: str, answer: str) -> bool:
        return f"--{option}" in outcome.said and answer in outcome.said and not self.result()

    def list_records(self, service: str, path: str) -> dict[str, Any]:
        page = self.running.call("GET", service, f"{path}?unit={self.unit}&limit=500").json()
        assert page["next"] is None
        return {record["id"]: record for record in page["items"]}

    def add_members(self) -> dict[str, list[Cell]]:
        """Register a member for each name, and return their numbers and names by id."""
        members: dict[str, list[Cell]] = {}
        for name, number in zip(NAMES, MEMBER_NUMBERS, strict=False):
            body = {"unit": self.unit, "joined_on": "2020-01-02", "source": "import", "name": name}
            body["member_number"] = str(number)
            response = self.running.call("POST", "membership", "/members", body)
            members[response.json()["id"]] = [number, name]
        return members


class Members(Imported):
    # Every sample has the same names, under new numbers.
    arguments = ("members", "--answer=namesakes=others")
    unit = "0861"

    def __init__(self, running: ServiceProcess) -> None:
        super().__init__(running)
        self.earlier = self.list_records("membership", "/members")
        people = zip(NAMES, DAYS, strict=True)
        rows: Rows = [[next(MEMBER_NUMBERS), name, "Mönsterås", day] for name, day in people]
        self.set_sample("Medlemsnr;Namn;Kommun;Inträde", rows)

    def result(self) -> Rows:
        ids = self.list_records("membership", "/members").keys() - self.earlier.keys()
        return [self._row_of(member_id) for member_id in ids]

    def _row_of(self, member_id: str) -> list[Cell]:
        headers = {"Authorization": f"Bearer {self.running.token()}", "X-Purpose": "Test"}
        url = f"{self.running.url('membership')}/members/{member_id}"
        member = self.running.http.get(url, headers=headers).json()
        number = int(member["personal"]["member_number"])
        joined_on = date.fromisoformat(member["joined_on"])
        return [number, member["personal"]["name"], "Mönsterås", joined_on]


class Fees(Imported):
    arguments = ("members", "--fees-only", "--partial", "--unit=0840")
    unit = "0840"

    def __init__(self, running: ServiceProcess) -> None:
        super().__init__(running)
        self.members = self.add_members()
        year = clock.today().year
        days = (date(year, 12, 31), date(year, 11, 30), date(year, 3, 4), date(year, 6, 30))
        rows = [[*person, day] for person, day in zip(self.members.values(), days, strict=True)]
        self.set_sample("Medlemsnr;Namn;Betald till", rows)

    def result(self) -> Rows:
        stored = self.list_records("membership", "/members")
        return [
            [*person, date.fromisoformat(stored[member_id]["paid_until"])]
            for member_id, person in self.members.items()
            if stored[member_id]["paid_until"]
        ]


class Conversations(Imported):
    arguments = ("conversations",)
    unit = "0840"

    def __init__(self, running: ServiceProcess) -> None:
        super().__init__(running)
        self.earlier = self.list_records("campaign", "/conversations")
        reports = zip(DAYS, (2, 120, 17, 5), strict=True)
        rows: Rows = [[str(uuid4()), "Mörbylånga", "door", day, number] for day, number in reports]
        self.set_sample("id;Kommun;Arena;Datum;Antal samtal", rows)

    def result(self) -> Rows:
        stored = self.list_records("campaign", "/conversations")
        reports = [report for report in stored.values() if report["id"] not in self.earlier]
        return [self._row_of(report) for report in reports]

    def _row_of(self, report: dict[str, Any]) -> list[Cell]:
        held_on = date.fromisoformat(report["held_on"])
        return [report["id"], "Mörbylånga", report["arena"], held_on, report["count"]]


class Completions(Imported):
    unit = "0821"

    def __init__(self, running: ServiceProcess) -> None:
        super().__init__(running)
        self.members = self.add_members()
        course = {"kind": "digital_introduction", "title": "Välkommen", "always_open": True}
        self.course_id = running.call("POST", "training", "/courses", course).json()["id"]
        self.arguments = ("completions", f"--session={self.course_id}")
        running.wait_for_events("training")
        rows = [[*person, day] for person, day in zip(self.members.values(), DAYS, strict=True)]
        self.set_sample("Medlemsnr;Namn;Genomförd", rows)

    def result(self) -> Rows:
        return [
            [*self.members[completion["member_id"]], date.fromisoformat(completion["completed_on"])]
            for completion in self.list_records("training", "/completions").values()
            if completion["course_id"] == self.course_id
        ]


class Uploaded(Kind):
    """A kind that campaign reads for a page, which then maps the columns."""

    table: dict[str, Any]

    def send(self, file: Path, options: dict[str, str]) -> Outcome:
        headers = list(map(str, self.sample.header))
        self.table = read_table(self.running, file.read_bytes(), headers, **options)
        problem = self.table["problem"]
        said = [problem["kind"]] if problem else [*self.table["notes"], *self.table["columns"]]
        return Outcome(problem is None, "\n".join(said))

    def result(self) -> Rows:
        if self.table["problem"]:
            return []
        positions = [self.table["columns"].index(name) for name in self.sample.header]
        return [[row[position] for position in positions] for row in self.table["rows"]]

    def offers_choice(self, outcome: Outcome, option: str, answer: str) -> bool:
        # The rows are only a preview, beside which the page offers these.
        encodings = [reading["encoding"] for reading in self.table["readings"]]
        return answer in {"sheet": self.table["sheets"], "encoding": encodings}[option]


class Addresses(Uploaded):
    def __init__(self, running: ServiceProcess) -> None:
        super().__init__(running)
        rows: Rows = [
            ["Ängsvägen", 2, 3, 2],
            ["Östra Långgatan", "4 B", 2, 6],
            ["Åkergränd", 1020, 1, 1],
            ["Rivna vägen", 9, 4, 4],
        ]
        self.set_sample("Gata;Nummer;Våningar;Dörrar", rows)


class ElectionResults(Uploaded):
    def __init__(self, running: ServiceProcess) -> None:
        super().__init__(running)
        rows: Rows = [
            ["08610101", "Öarna", 1480, 1210, 1200, 430],
            ["08610102", "Ålem, södra", 1002, 810, 800, 300],
            ["08610103", "Fliseryd-Ängö", 640, 512, 509, 0],
            ["08610104", "Nedlagda", 900, 700, 690, 200],
        ]
        header = "Valdistriktskod;Valdistriktsnamn;Röstberättigade;Antal röstande"
        self.set_sample(f"{header};Summa giltiga röster;S", rows)


KINDS = (Members, Fees, Conversations, Completions, Addresses, ElectionResults)
