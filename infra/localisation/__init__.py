"""The programme's time zone, country and languages."""
