"""Fixtures for the attack tests, which reuse the contract tests' systems and requests."""

from tests.contract.conftest import api, given, givens, stored, unchanged

__all__ = ["api", "given", "givens", "stored", "unchanged"]
