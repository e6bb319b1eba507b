"""Fills in the organisation's names for unit levels and roles, like `web/texts/language.js`."""

import re

from infra.programme.model import Programme

PLACEHOLDER = re.compile(r"\{(\w+)\.(\w+)\}")


def fill_names(text: str, programme: Programme, language: str) -> str:
    """Replace placeholders with the party's own names for its unit levels and roles.

    For example, `{branch.the}` may become "the branch", `{Branch.the}` "The branch", and
    `{role.fees}` "treasurer", which is the role that is responsible for fees.
    """

    def replace(match: re.Match[str]) -> str:
        subject = match[1].lower()
        form = match[2]
        if subject == "role":
            name = programme.roles[programme.roles_with(form)[0]].name[language]
        else:
            level = programme.levels[subject]
            name = (getattr(level, form) or level.one)[language]
        return name if subject == match[1] else name[0].upper() + name[1:]

    return PLACEHOLDER.sub(replace, text)
