"""Links that let people report door-knocking or answer a member poll without signing in."""
