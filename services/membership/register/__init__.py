"""The register: new memberships, departures, transfers, corrections, merges, lists and search."""
