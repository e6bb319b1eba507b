"""Infrastructure shared by all services.

It also contains a few business rules, which CONTRIBUTING.md lists.
"""
