"""The units' commitments under the reform programme."""
