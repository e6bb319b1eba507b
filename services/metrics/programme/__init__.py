"""The goals of the programme, and the rules that judge their status."""
