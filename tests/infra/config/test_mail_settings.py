import pytest
from environs import Env

from infra.config.mail_settings import read_mail_settings
from infra.core.errors import ConfigError


@pytest.fixture(autouse=True)
def _complete_settings(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SAMTAL_MAIL_FROM", "Partiet Å <hej@party.example>")
    monkeypatch.setenv("SAMTAL_PUBLIC_URL", "https://samtal.party.example")


def test_url_gives_server_and_decoded_login() -> None:
    settings = read_mail_settings(Env(), "smtps://a%40b:s%2Fcret@relay.example", None)
    server = settings.smtp
    assert server.host == "relay.example"
    assert server.port == 465
    assert server.user == "a@b"
    assert server.password == "s/cret"
    assert "cret" not in repr(settings)


@pytest.mark.parametrize(
    "url",
    [
        "relay:25",
        "http://a:secret@relay",
        "http://a:secret@relay:25",
        "smtp://a:secret/x@relay",
        "smtp+plain://a:secret@relay",
    ],
)
def test_wrong_url_is_refused_without_its_password(url: str) -> None:
    with pytest.raises(ConfigError, match="SAMTAL_SMTP_URL") as error:
        read_mail_settings(Env(), url, None)
    assert "secret" not in str(error.value)


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("SAMTAL_MAIL_FROM", ""),
        ("SAMTAL_MAIL_FROM", "Partiet"),
        ("SAMTAL_MAIL_FROM", "a@party.example\nBcc: b@party.example"),
        ("SAMTAL_PUBLIC_URL", ""),
        ("SAMTAL_PUBLIC_URL", "http://samtal.party.example"),
        ("SAMTAL_BOUNCE_ADDRESS", "studs@party.example"),
    ],
)
def test_incomplete_settings_name_the_variable(name: str, value: str, monkeypatch) -> None:
    monkeypatch.setenv(name, value)
    with pytest.raises(ConfigError, match=name):
        read_mail_settings(Env(), "smtp://relay.example", None)
