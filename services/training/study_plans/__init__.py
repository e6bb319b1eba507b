"""Study plans: how often units plan to hold each course in a four-year term."""
