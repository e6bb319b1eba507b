"""Turns the results into the README's table of rates, and its sentence on the peers."""

from collections.abc import Iterator, Mapping

from bench.results import Results, median_ratio

PEAK_SECONDS = 6 * 3600
PEAK_EVENTS = {"conversation": 160_000, "new member": 10_000, "completed course": 10_000}
"""The estimates for a party of 100,000 members that docs/performance.md explains."""

LEVEL_MARGIN = 0.05
"""A ratio this close to 1 says more about the run than about the programs."""


def render_summary(results: Results) -> str:
    if not {"events", "counting", "posting"} <= results.keys():
        return "The benchmarks have not been run to the end.\n"
    lines = [
        "| event | needed per second | handled per second | time until it is counted |",
        "| --- | --- | --- | --- |",
    ]
    for name, times in results["events"]["latency"].items():
        needed = PEAK_EVENTS[name] / PEAK_SECONDS
        lines.append(
            f"| {name} | {needed:.1f} | {times['per_second']:,.0f} | {times['quiet_ms']:,} ms |"
        )
    return "\n".join([*lines, "", compare_with_peers(results), ""])


def compare_with_peers(results: Results) -> str:
    rates = results["counting"]["per_second"]
    consumers = {
        "Node.js": median_ratio(rates["samtal"], rates["nodejs"]),
        "Python": median_ratio(rates["samtal"], rates["pika"]),
    }
    clients = {
        number: median_ratio(client_rates["samtal"], client_rates["fastapi"])
        for number, client_rates in results["posting"]["by_connections"].items()
    }
    counting = " but ".join(verdicts(consumers, "hand-written {}"))
    posting = " but ".join(verdicts(clients, "FastAPI with {} at a time"))
    return (
        f"At counting a backlog of events, Samtal is {counting},\n"
        f"and at accepting HTTP requests, it is {posting}."
    )


def verdicts(ratios: Mapping[str, float], peer: str) -> Iterator[str]:
    """Yield a phrase for the peers that Samtal is ahead of, level with, and behind."""
    names: dict[str, list[str]] = {"ahead of": [], "level with": [], "behind": []}
    for name, ratio in ratios.items():
        if abs(ratio - 1) < LEVEL_MARGIN:
            names["level with"].append(name)
        else:
            names["ahead of" if ratio > 1 else "behind"].append(name)
    for verdict, peer_names in names.items():
        if peer_names:
            listed = " and ".join(filter(None, (", ".join(peer_names[:-1]), peer_names[-1])))
            yield f"{verdict} {peer.format(listed)}"
