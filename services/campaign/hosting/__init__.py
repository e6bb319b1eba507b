"""Members offer to host activities, and officers accept or decline."""
