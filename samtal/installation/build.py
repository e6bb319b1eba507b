"""Identifies the commit of an image, for backups and for messages to the operator."""

import os


def commit() -> str | None:
    """Return the git commit that scripts/install or scripts/upgrade built the image from.

    Returns None outside a container, and in an image that was built in another way.
    """
    return os.environ.get("SAMTAL_COMMIT") or None


def describe(release: str, built_from: str | None) -> str:
    """Return a version's name for the operator, such as "Samtal 1.0.0 (commit 597c5395)"."""
    return f"Samtal {release}" + (f" (commit {built_from})" if built_from else "")
