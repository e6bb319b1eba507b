"""Members offer to host activities, and lead those that they host or were asked to lead."""
