"""Annual plans, activity templates, the conference and the units' calendars."""
