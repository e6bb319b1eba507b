"""The conversations that members report on their own pages."""
