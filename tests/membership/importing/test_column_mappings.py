from infra.database import Database
from services.membership.importing.column_mappings import (
    ColumnMappingRequest,
    MappedColumn,
    read_mappings,
    store_mapping,
)
from services.membership.member_details.vault import Vault


def test_mappings_are_kept_apart_by_unit_and_reader(database: Database, vault: Vault) -> None:
    code = MappedColumn(header="Nr", field="code")
    skipped = MappedColumn(header="S", field=None)
    with database.transaction() as session:
        for columns in ([MappedColumn(header="Nr", field="name"), skipped], [code]):
            request = ColumnMappingRequest(unit="1280", reader="results", columns=columns)
            store_mapping(session, vault, request)
        own, other = (read_mappings(session, vault, unit) for unit in ("1280", "1281"))

    assert set(own.results) == {code, skipped}
    assert own.addresses == []
    assert other.results == []
