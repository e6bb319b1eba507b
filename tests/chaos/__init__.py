"""Chaos tests: injected faults must never cause a lost or double-counted event.

The tests use real processes, PostgreSQL and a local three-node RabbitMQ cluster. Background threads
send conversation reports and membership changes over HTTP, and track the expected totals. Faults
are injected at random times. Afterwards, every unit's counters must match the expected totals,
and the state of every delivery must agree with what a real mail server received.
"""
