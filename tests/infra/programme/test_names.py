from infra.programme.loader import find_folder, load_programme
from infra.programme.names import fill_names


def test_placeholders_become_names_and_variables_stay() -> None:
    text = "{Branch.the}, {branch.place}, {district.place}, {role.fees}: {{ unit }} {count}"

    filled = fill_names(text, load_programme(find_folder("ireland")), "en")

    assert filled == "The local group, county, region, records keeper: {{ unit }} {count}"
