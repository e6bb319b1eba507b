"""The training service's member records, built from membership events."""
