"""Reads the sign-in codes and invitations that a system has put into its local mailbox."""

import re
from email import message_from_bytes, policy
from email.message import EmailMessage
from functools import cache
from pathlib import Path

from tests.conftest import System
from tests.support.process import eventually

CODE = re.compile(r"(?:din kod för att logga in hos|your code for signing in to) .*:\n\n(.+)")
JOINING_CODE = re.compile(r"(?:din kod för att bli medlem i|your code for joining) .*:\n\n(.+)")
SIGNATURE_CODE = re.compile(
    r"(?:din kod för att skriva under|your code for signing) [”“].*:\n\n(.+)"
)
CODE_LINK = re.compile(r"://[^/]+(/\S+#(?:address_)?code=\S+)")
SUBSCRIPTION_TOKEN = re.compile(r"#m=(\w+)")
CONFIRMATION_TOKEN = re.compile(r"#g=(\w+)")
INVITATION_TOKEN = re.compile(r"/start#i=(\S+)")
ADDRESS_CODE = re.compile(r"din kod för att bekräfta den här adressen hos .*:\n\n(.+)")
NOTICE = re.compile(r"i medlemsregistret .*(togs bort|slogs ihop|ångrades)")

_returned: set[Path] = set()


def code_other_than(code: str) -> str:
    return f"{code[:-1]}{int(code[-1]) ^ 1}"


def address_code_sent_to(system: System, address: str) -> str:
    return _next_secret(system, address, ADDRESS_CODE, "a code for a new address")


def code_sent_to(system: System, address: str) -> str:
    """Wait for a code that has not been returned before. Of several, return the oldest."""
    return _next_secret(system, address, CODE, "a sign-in code")


def joining_code_sent_to(system: System, address: str) -> str:
    return _next_secret(system, address, JOINING_CODE, "a code for joining")


def signature_code_sent_to(system: System, address: str) -> str:
    return _next_secret(system, address, SIGNATURE_CODE, "a code for signing a petition")


def signature_link_sent_to(system: System, address: str) -> str:
    """Return the path in the last message about a petition. Its token follows `#s=`."""
    return str(re.findall(r"://[^/]+(/\S+#s=\w+)", "\n".join(texts_sent_to(system, address)))[-1])


def code_link_sent_to(system: System, address: str) -> str:
    """Wait for a message with a code, and return the path and fragment of the last one's link."""

    def find() -> list[str]:
        return CODE_LINK.findall("\n".join(texts_sent_to(system, address)))

    return str(eventually(find, "a link with a code in the mailbox")[-1])


def form_link_sent_to(system: System, address: str) -> dict[str, str]:
    """Return the `code` and `form_id` in the last link that confirms a public form."""
    code, form_id = code_link_sent_to(system, address).partition("#code=")[2].split("&form=")
    return {"code": code, "form_id": form_id}


def subscription_token_sent_to(system: System, address: str) -> str:
    return _next_secret(system, address, SUBSCRIPTION_TOKEN, "a link that confirms mailings")


def confirmation_token_sent_to(system: System, address: str) -> str:
    return _next_secret(system, address, CONFIRMATION_TOKEN, "a link that confirms a sign-up")


def invitation_sent_to(system: System, address: str) -> str:
    """Wait for an invitation's token that has not been returned before, oldest first."""
    return _next_secret(system, address, INVITATION_TOKEN, "an invitation")


def notices_sent_to(system: System, address: str) -> list[str]:
    """Return the verb of each notice so far about a changed address, a merge or its undoing."""
    return NOTICE.findall("\n".join(texts_sent_to(system, address)))


def texts_sent_to(system: System, address: str) -> list[str]:
    """Return the texts of all messages to an address so far, oldest first."""
    system.run_jobs("mail")
    return [_text(file) for file in _files(system, address)]


def _next_secret(system: System, address: str, pattern: re.Pattern[str], what: str) -> str:
    def find() -> str | None:
        system.run_jobs("access.send_invitations", "mail.send_secrets", "mail.send_visitor_mail")
        for file in _files(system, address):
            if file not in _returned and (match := pattern.search(_text(file))):
                _returned.add(file)
                return match[1]
        return None

    return str(eventually(find, f"{what} in the mailbox"))


def _files(system: System, address: str) -> list[Path]:
    folder = Path(system.running["mail"].env["SAMTAL_HOME"]) / "mailbox/new"
    files = [file for file in folder.glob("*") if _recipient(file) == address.casefold()]
    return sorted(files, key=lambda file: [int(n) for n in re.findall("[0-9]+", file.name)[:2]])


@cache
def _recipient(file: Path) -> str:
    try:
        text = file.read_text("utf-8")
    except FileNotFoundError:  # An erasure has deleted it since the folder was listed.
        return ""
    return text.partition("\nTo: ")[2].partition("\n")[0].casefold()


@cache
def _text(file: Path) -> str:
    message = message_from_bytes(file.read_bytes(), EmailMessage, policy=policy.default)
    body = message.get_body(("plain",))
    assert body is not None
    return str(body.get_content())
