"""The yearly plan (wheel), with its templates, the conference and the units' calendars."""
