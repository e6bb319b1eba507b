"""The party's units, the duties (commitments) that they must fulfil, and support for weak units."""
