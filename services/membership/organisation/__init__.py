"""The party's units, the duties (commitments) that they must fulfil, and their need of support."""
