"""Imports an uploaded file of members.

`pieces` stores the file and `use_cases` the uploader's choices, and `background` does the rest:

1. Read. `infra.tables` finds the table, and `files` turns each of its rows into the values of a
   `RegisterRow`, with a `Finding` for every doubtful cell. Neither sees the register's members.
2. Preview. `preview` and `chunks` pass the rows, a chunk at a time, through `rows.pipeline`, which
   matches each row and then creates or updates its member. The preview rolls those changes back,
   records each row's result as an `ImportRow`, and counts the findings in `totals`.
3. Apply. `applying` passes the recorded rows through the same pipeline, and commits. Afterwards,
   `settling` checks which of our changes the file has, and `comparison` which members it lacks.
"""
