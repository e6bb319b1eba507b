"""Officers' roles, volunteer tasks and nominations."""
