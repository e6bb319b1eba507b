"""Updates campaign data when a member joins, leaves, is erased or is merged."""
