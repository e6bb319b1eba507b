"""The name, logo and colour of the organisation, which every page shows."""
