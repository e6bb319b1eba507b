"""Members' training records: training offers received and courses completed."""
