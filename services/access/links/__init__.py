"""Links with which volunteers report an evening at the doors."""
