"""Benchmarks that compare Samtal with its targets and with other frameworks.

Run them with `python -m bench`.
"""
