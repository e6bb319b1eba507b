"""The courses that each branch can attend nearby or remotely."""
