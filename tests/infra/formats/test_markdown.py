from unittest.mock import patch

import pytest

from infra.formats.markdown import MAX_LINKED_WORD_LENGTH, format_links, format_text


def test_formatting_is_readable_in_both_parts() -> None:
    plain, html = format_text(
        "# Agenda\n**Bold** and *italic*\nnext line\n\n- One\n- Two\n\n"
        "[Read](https://a.example/b) or write to a@b.example"
    )
    assert plain == (
        "Agenda\n------\nBold and italic\nnext line\n\n- One\n- Two\n\n"
        "Read (https://a.example/b) or write to a@b.example"
    )
    assert "<h3>Agenda</h3>\n<p><strong>Bold</strong> and <em>italic</em><br>" in html
    assert "<ul>\n<li>One</li>\n<li>Two</li>\n</ul>" in html
    assert '<a href="https://a.example/b">Read</a>' in html
    assert 'href="mailto:a@b.example"' in html


@pytest.mark.parametrize(
    "text",
    [
        "<script>alert(1)</script> <img src=x>",
        "[a](javascript:alert(1)) <javascript:alert(1)>",
        "[a](data:image/png;base64,AAAA) [b](/members) [c](https://)",
        "#hashtag 2 * 3 * 4 a_b_c &amp; `x`",
        "2*150 kr eller 3*100 kr",
        "2 *150 kr eller 3* 100 kr",
        "+ 50 kr för dryck",
        "- 50 kr i rabatt",
        "* gäller inte barn",
        "100 kr* (*gäller medlemmar) och 200 kr*",
        "01) Mötet öppnas",
        r"\\kansli\_mallar\*",
        "_ett_ __två__ för**bund**et (*) och (*) *.pdf och *.doc",
    ],
)
def test_other_markup_stays_text(text: str) -> None:
    plain, html = format_text(text)
    assert plain == text
    assert html.count("<") == len(["<p>", "</p>"])


@pytest.mark.parametrize(
    ("text", "html"),
    [
        ("(**Kom**), *nu*!", "(<strong>Kom</strong>), <em>nu</em>!"),
        ("***Kom***", "<strong><em>Kom</em></strong>"),
        ("**Kom *nu***", "<strong>Kom <em>nu</em></strong>"),
        ("***Kom* nu**", "<strong><em>Kom</em> nu</strong>"),
        ("**2*150 kr**", "<strong>2*150 kr</strong>"),
        ("**[a](tel:1)**", '<strong><a href="tel:1">a</a></strong>'),
        ("[*a* www.b.se](tel:1)", '<a href="tel:1"><em>a</em> www.b.se</a>'),
        ("[a](tel:1'&b)", '<a href="tel:1&#39;&amp;b">a</a>'),
        ("200 kr\n- 50 kr", "200 kr<br>\n- 50 kr"),
        ("  indented", "\u00a0\u00a0indented"),
    ],
)
def test_formatting_can_be_combined(text: str, html: str) -> None:
    assert format_text(text).html == f"<p>{html}</p>\n"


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


@pytest.mark.parametrize(("extra", "is_linked"), [(0, True), (1, False)])
def test_overlong_word_is_escaped_and_not_searched_for_links(extra: int, is_linked: bool) -> None:
    html = format_text("www.example.org/<".ljust(MAX_LINKED_WORD_LENGTH + extra, "a")).html
    assert ("<a " in html) == is_linked
    assert "/<a" not in html


@pytest.mark.parametrize("step", ["word ", "*(", "[a](tel:1)"])
def test_other_requests_can_run_at_each_step_of_parsing(step: str) -> None:
    with patch("infra.formats.markdown.cooperative_yield") as cooperative_yield:
        format_text.__wrapped__(step * 50)
    assert cooperative_yield.call_count >= 50


def test_public_text_has_links_and_no_other_markup() -> None:
    text = "# <b>*A*</b>\nhttps://a.example/x_y_z. [B](https://b.example) [C](javascript:alert(1))"
    assert format_links(text).html == (
        "<p># &lt;b&gt;*A*&lt;/b&gt;<br>\n"
        '<a href="https://a.example/x_y_z">https://a.example/x_y_z</a>. '
        '<a href="https://b.example">B</a> [C](javascript:alert(1))</p>\n'
    )
