"""The named lists of members: who is on them, their counts, their order and their export."""
