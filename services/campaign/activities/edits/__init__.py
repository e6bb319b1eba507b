"""Edits that can be undone. An *edit* changes or cancels one date, or also the later dates.

- `use_cases` makes an edit, and stores it with the state that the series' dates had before.
- `states` works out, without the database, what the dates would be had an edit never been made.
- `undo` gives the dates and their sign-ups that state.
"""
