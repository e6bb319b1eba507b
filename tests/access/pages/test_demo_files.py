import pytest

from services.access.pages.files import WORKER, load_web_files, text_of

pytestmark = pytest.mark.slow


def test_only_the_demo_serves_its_files() -> None:
    real = load_web_files().by_name
    demo = load_web_files(is_demo=True).by_name
    assert not [name for name in real if name.startswith("demo/")]
    for page in ("shell/page.html", "screens/sign_in/page.html", "screens/volunteer/page.html"):
        assert ['name="demo"' in text_of(files[page]) for files in (real, demo)] == [False, True]
    assert real[WORKER].tag != demo[WORKER].tag
