"""The counters by unit and day, and the rules by which events change them."""
