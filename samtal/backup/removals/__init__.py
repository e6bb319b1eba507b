"""Keeps a restore from giving back what was taken away for somebody's safety.

A *removal* is a decision that takes away access, personal data or a published text: a chair ends a
role, a member withdraws a consent, an officer revokes a phone. Suppose that Monday's backup is
restored on Thursday, and that Anna lost her role on Tuesday. The backup would give it back. So:

1. `saving` reads the removals from Thursday's data, "the replaced data", into an encrypted file.
2. `repeating` repeats them in the restored data, with the services' own use cases. Those publish
   the usual events, which bring the other services' copies and the counters up to date.

`all_kinds` lists the kinds of removal, and a test asks which of them repeats each new operation.
"""
