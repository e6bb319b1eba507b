"""Every limit that can make `make bench` fail. Each is a ratio within one run, or a count.

After changing one, run `python -m bench --render`, which judges the stored results again.
"""

# Samtal's rate divided by a peer's. These limits catch regressions, so each is about a fifth below
# the ratio that was measured with the interpreter that bench/results.json names.
AT_LEAST: dict[str, float] = {
    "counting, nodejs": 0.75,
    "counting, pika": 0.98,
    "posting, 1": 0.68,
    "posting, 8": 0.77,
    "posting, 32": 0.87,
    # Divided by the rate of conversations. This one is a requirement of the design.
    "counter reports": 1,
}

# The most SQL statements and commits that one write may cause, in all services together. Each limit
# is a fifth above the measured count. A busy machine handles a batch's events and welcomes in
# smaller groups, so the batches' limits follow the counts that were measured under load.
STATEMENTS_AND_COMMITS: dict[str, tuple[float, float]] = {
    "conversation, alone": (26.4, 6),
    "new member, alone": (174, 26.4),
    "completed course, alone": (72, 6),
    "conversation, alone, with a key": (30, 6),
    "new member, in a batch, without e-mail": (1.98, 0.3),
    "new member, in a batch, with e-mail": (31, 5.8),
}

# These are requirements of the design, and do not follow the measurements.
AT_MOST: dict[str, float] = {
    "batches of counting": 7,
    "cost of a batched completion": 5,
    "kilobytes of the volunteer's page": 75,
    "requests of a public page": 15,
    "time to an answer in a flood": 0.5,
    "percent of a container's memory": 80,
}
