"""Chaos tests: under injected faults, no event may be lost or counted twice.

The tests use real processes, PostgreSQL and a three-node RabbitMQ cluster on loopback. Faults are
injected at random times. Meanwhile, reporter threads send reports, voids, joins, leaves and
transfers over HTTP and track the expected totals. Afterwards, every counter at every level must
match those totals.
"""
