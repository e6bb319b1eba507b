"""Goals over time, and the results of the member panel's waves."""
