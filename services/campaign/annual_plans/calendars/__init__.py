"""The units' calendars, to which calendar apps subscribe."""
