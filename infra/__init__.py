"""Infrastructure shared by all services.

It also contains a few business rules, which docs/contributing/layout.md lists.
"""
