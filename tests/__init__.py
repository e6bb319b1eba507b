"""Samtal's tests, which docs/contributing/tests.md describes.

PYTEST_DONT_REWRITE: this file is imported before conftest.py asks pytest to rewrite the package.
"""
