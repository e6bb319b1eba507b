"""Names a browser just well enough for its owner to tell their sessions apart."""

# Each browser also claims to be the ones after it, and so does each system.
BROWSERS = {
    "Edg": "Edge",
    "SamsungBrowser": "Samsung Internet",
    "Firefox": "Firefox",
    "FxiOS": "Firefox",
    "CriOS": "Chrome",
    "Chrome": "Chrome",
    "Safari": "Safari",
}
SYSTEMS = ("iPhone", "iPad", "Android", "Windows", "Mac", "Linux")


def describe_device(user_agent: str) -> str | None:
    """Return a text such as "Firefox, Android", made of known words only."""
    browser = next((name for mark, name in BROWSERS.items() if mark in user_agent), None)
    system = next((name for name in SYSTEMS if name in user_agent), None)
    return ", ".join(filter(None, (browser, system))) or None
