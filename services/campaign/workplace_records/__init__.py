"""A workplace together with the reports and activities that name it."""
