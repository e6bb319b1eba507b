import pytest

from services.mail.texts.formatting import format_text


def test_formatting_is_readable_in_both_parts() -> None:
    plain, html = format_text(
        "# Agenda\n**Bold** and *italic*\nnext line\n\n1. One\n   - inner\n3. Three\n\n"
        "[Read](https://a.example/b) or write to a@b.example"
    )
    assert plain == (
        "Agenda\n------\n\nBold and italic\nnext line\n\n1. One\n   - inner\n3. Three\n\n"
        "Read (https://a.example/b) or write to a@b.example"
    )
    assert "<h3>Agenda</h3>\n<p><strong>Bold</strong> and <em>italic</em><br>" in html
    assert '<li value="3">Three</li>' in html
    assert '<a href="https://a.example/b">Read</a>' in html
    assert 'href="mailto:a@b.example"' in html


@pytest.mark.parametrize(
    "text",
    [
        "<script>alert(1)</script> <img src=x>",
        "[a](javascript:alert(1)) <javascript:alert(1)>",
        "[a](data:image/png;base64,AAAA) [b](/members) [c](https://)",
        "#hashtag 2 * 3 * 4 a_b_c &amp; `x`",
    ],
)
def test_other_markup_stays_text(text: str) -> None:
    plain, html = format_text(text)
    assert plain == text
    assert html.count("<") == len(["<p>", "</p>"])


def test_picture_is_not_loaded() -> None:
    assert "<img" not in format_text("![a](https://a.example/pixel.png)").html


@pytest.mark.parametrize(
    "url", ["https://a.example/d/-_b_-/__c__", "https://a.example/A_(b)", "https://a.example/a%20b"]
)
def test_bare_url_is_unchanged(url: str) -> None:
    plain, html = format_text(f"See ({url}), or {url}.")
    assert plain == f"See ({url}), or {url}."
    assert html.count(f'href="{url}"') == 2


@pytest.mark.parametrize("sign", "-*")
def test_divider_keeps_the_text_around_it(sign: str) -> None:
    divider = " ".join(sign * 30)
    assert format_text(f"**A**\n\n{divider}\n\nB").plain == f"A\n\n{divider}\n\nB"


@pytest.mark.parametrize("text", ["*" * 2000 + "a" + "*" * 2000, "- " * 30 + "a\n\nb"])
def test_deep_nesting_stays_text(text: str) -> None:
    assert format_text(text).plain == text
