"""Generated sequences of what can happen on a canvass. `test_generated_canvass.py` runs them."""
