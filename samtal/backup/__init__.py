"""Takes a backup of a running installation, and restores it into an empty one."""
