"""Collisions: workers change the same few records at once, through two replicas of each service.

Nothing is broken on purpose, and a request may be refused. A run fails on a deadlock, a server
error, a broken rule, or a copy that differs from its owner's data. A seed chooses the requests,
but their timing differs from run to run.
"""
