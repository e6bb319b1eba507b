"""Goals over time, forecasts, and the units that are furthest behind."""
