"""What people choose not to get."""
