"""Every kind of removal, in the order in which a restore repeats them.

Sessions, invitations and waiting mail need no kind, because a restore invalidates them all.
"""

from samtal.backup.removals import (
    addresses,
    connections,
    consents,
    endings,
    erasures,
    keys,
    merges,
    opt_outs,
    texts,
)

KINDS = (
    # What follows must reach only one of two people who were merged by mistake.
    merges.UNDONE_MERGES,
    # An erasure would delete a withdrawn form without telling the counters, so forms precede it.
    consents.INTEREST_FORMS,
    erasures.ERASURES,
    erasures.SIGNATURES,
    # A departure ends the member's roles in a way that can be undone, so it precedes the roles.
    endings.MEMBERSHIPS,
    endings.ROLES,
    endings.MENTORSHIPS,
    # Only a former member's erasure can wait, so this follows the memberships.
    erasures.WAITING_ERASURES,
    *addresses.KINDS,
    *keys.KINDS,
    connections.CONNECTIONS,
    *opt_outs.KINDS,
    *consents.KINDS,
    *texts.KINDS,
)
