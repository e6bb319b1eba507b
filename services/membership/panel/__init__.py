"""The member panel: an anonymous survey of randomly drawn members."""
