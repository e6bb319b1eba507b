"""Compares a file's member numbers with the register's, which may be written in another way."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import chain
from typing import Any
from uuid import UUID

from sqlalchemy import select, true
from sqlalchemy.orm import Session

from infra.database.queries import is_among, is_within
from infra.programme.tree import Tree
from services.membership.importing.comparison import is_absent
from services.membership.importing.files.columns import fields_of_row
from services.membership.importing.files.findings import Finding, ask
from services.membership.importing.findings import add_row, id_of
from services.membership.importing.models import Import, ImportRow
from services.membership.importing.queries import chosen_columns
from services.membership.importing.spreadsheets.tables import Row
from services.membership.member_details.formats import fold_name, other_paddings, typed_words
from services.membership.member_details.identities import ErasedIndex
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.lists.search import may_have_name

SAMPLE_ROWS = 10
MAX_NAMESAKES = 50

ERASED = b""
"""Stands for the details of an erased person, who may be any row's."""

UNMATCHED = ("no_member", "no_current_member", "no_unit")
"""The causes for which a row that matches no member is rejected."""


@dataclass(frozen=True)
class MemberNumbers:
    """Compares an import's member numbers with those of the members whom its uploader may see."""

    session: Session
    tree: Tree
    vault: Vault
    upload: Import

    def restore_zeros(self, rows: Sequence[dict[str, Any]]) -> None:
        """Give the rows' member numbers the leading zeros that they have in the register.

        `rows` holds each row's validated values. A number is changed only if nobody has it as it is
        written, and exactly one other spelling belongs to a person who may be the row's.
        """
        numbered = [row for row in rows if row.get("member_number", "").isdecimal()]
        has_number = select(Member.id).where(Member.member_number_index.is_not(None)).limit(1)
        if not numbered or self.session.scalar(has_number) is None:
            return
        known = self._find_holders([row["member_number"] for row in numbered])
        unknown = [row for row in numbered if row["member_number"] not in known]
        paddings = [other_paddings(row["member_number"]) for row in unknown]
        holders = self._find_holders([*chain(*paddings)]) if unknown else {}
        if not holders:
            return
        for row, numbers in zip(unknown, paddings, strict=True):
            spellings = [
                number
                for number in numbers
                if any(self._may_be(row, personal) for personal in holders.get(number, ()))
            ]
            if len(spellings) == 1:
                row["member_number"] = spellings[0]

    def _find_holders(self, numbers: list[str]) -> dict[str, list[bytes]]:
        """Map the numbers that are in use to their holders' encrypted details, or to ERASED."""
        by_index = {self.vault.index("member_number", each): each for each in numbers}
        holders = defaultdict(list)
        members = select(Member.member_number_index, Member.personal, Member.unit).where(
            is_among(self.session, Member.member_number_index, by_index),
            Member.is_current() | (Member.departure_reason == "unpaid")
            if self.upload.is_fees_only
            else true(),
        )
        for blind_index, personal, unit in self.session.execute(members):
            if self._can_access(unit):
                holders[by_index[blind_index or b""]].append(personal)
        # Without this, a file that has lost its zeros would bring back a person who was erased.
        unused = [index for index, number in by_index.items() if number not in holders]
        if unused and not self.upload.is_fees_only:
            is_erased = is_among(self.session, ErasedIndex.blind_index, unused)
            for erased in self.session.scalars(select(ErasedIndex).where(is_erased)):
                if self._can_access(erased.unit):
                    holders[by_index[erased.blind_index]].append(ERASED)
        return holders

    def _can_access(self, unit: str) -> bool:
        return self.upload.uploader.can_access(self.tree, unit)

    def _may_be(self, row: dict[str, Any], personal: bytes) -> bool:
        if not (personal and "name" in row):
            return True
        return bool(typed_words(row["name"]) & typed_words(self.vault.decrypt(personal)["name"]))

    def report_differing(self) -> set[UUID]:
        """Tell the uploader if most of the previewed rows match nobody because the numbers differ.

        If the rows would become new members, that is an open question. Returns the members whose
        numbers are shown as examples, for the access log.
        """
        upload, details = self.upload, self.upload.read_details(self.vault)
        totals, columns = details["findings"], chosen_columns(details)
        rejected = sum(totals[cause]["rows"] for cause in UNMATCHED if cause in totals)
        created = upload.counts.get("created", 0)
        is_most = (rejected + created) * 2 > upload.rows
        if not (is_most and upload.members and "member_number" in columns.values()):
            return set()
        query = select(ImportRow).where(upload.has_row(), ImportRow.member_id.is_(None))
        sample = self.session.scalars(query.order_by(ImportRow.position).limit(SAMPLE_ROWS)).all()
        examples, shown = {}, set()
        for row in sample:
            content = row.read_content(self.vault)
            cells = dict(zip(details["table"]["headers"], content["texts"], strict=False))
            person = fields_of_row(Row(row.number, [], cells), columns) | content["values"]
            if person.get("member_number") and (namesake := self._find_namesake(person)):
                examples[row] = f"{person['name']}: {person['member_number']} ≠ {namesake[1]}"
                shown.add(namesake[0])
        if len(examples) * 2 > len(sample) and created:
            question = Finding("namesakes", "member_number", choices=["others"], is_open=True)
            finding = ask((details["choices"] or {})["answers"], question)
        elif rejected * 2 > upload.rows and (examples or "no_unit" not in totals):
            finding = Finding("other_numbers", "member_number")
        else:
            return set()
        for row, example in (examples or dict.fromkeys(sample, "")).items():
            add_row(totals, [Finding(**vars(finding) | {"detail": example})])
            row.finding_ids += f" {id_of(self.vault, finding.key)}"
        upload.update_details(self.vault, findings=totals)
        return shown

    def _find_namesake(self, person: dict[str, Any]) -> tuple[UUID, str] | None:
        """Return the id and number of a member who has the same name, but is not in the file."""
        if not (words := typed_words(person.get("name", ""))):
            return None
        unit = person["unit"] if self.tree.get(person.get("unit", "")) else self.upload.unit
        query = select(Member).where(
            Member.is_current(),
            is_within(Member.unit, self.tree, unit),
            # Other units' members must not count towards the limit, which would reveal them.
            is_within(Member.unit, self.tree, self.upload.uploader.unit),
            is_absent(self.upload),
            *may_have_name(self.vault, Member, words),
        )
        for member in self.session.scalars(query.limit(MAX_NAMESAKES)):
            personal = self.vault.decrypt(member.personal)
            number = personal.get("member_number")
            is_namesake = fold_name(personal["name"]) == fold_name(person["name"])
            if is_namesake and number and number != person["member_number"]:
                return member.id, number
        return None
