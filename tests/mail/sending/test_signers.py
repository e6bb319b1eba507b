"""The mail to somebody who has filled in a petition's form."""

from uuid import uuid4

import pytest

from infra.contracts.languages import LANGUAGES, Language
from infra.contracts.mail_requests import RecordMail
from infra.contracts.recipients import Recipient
from services.mail.messages.models import new_message
from services.mail.sending.recipient_checks import screen
from services.mail.texts.contents import ContentReader
from services.mail.texts.templates import BUILT_IN
from tests.mail.harness import TREE, MailHarness
from tests.mail.sending.composed_mail import compose


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize("code", ["0123 4567 8901", None])
def test_signer_gets_the_link_with_or_without_a_code(
    mail_harness: MailHarness, language: Language, code: str | None
) -> None:
    signer = uuid4()
    recipient = Recipient(
        person_id=signer,
        unit="1280",
        first_name=None,
        email="asa@example.se",
        address_id=signer,
        language=language,
    )
    mail = RecordMail(recipient=recipient, title="Bussen", path="/p#s=ab", code=code, outcome=None)
    mail_harness.lookups.records[signer] = mail
    reader = ContentReader(
        mail_harness.database, mail_harness.lookups, TREE, "https://party.example", "Partiet"
    )

    _, content = screen(reader, new_message(kind="signature_code"), [signer], set()).mails[signer]

    message = compose(mail_harness, "signature_code", content, BUILT_IN[language]["signature_code"])
    assert message.text.count("https://party.example/p#s=ab") == 1
    assert ("0123 4567 8901" in message.text) == bool(code)
    assert ("30 min" in message.text) == bool(code)
    link = f"https://party.example/p#code=012345678901&form={signer}\n"
    assert (link in message.text) == bool(code)
    assert "{" not in message.subject
