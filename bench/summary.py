"""Turns the results into the README's table of rates."""

from bench.results import Results

PEAK_SECONDS = 6 * 3600
PEAK_EVENTS = {"conversation": 160_000, "new member": 10_000, "completed course": 10_000}
"""The estimates for a party of 100,000 members that docs/performance.md explains."""


def render_summary(results: Results) -> str:
    if "events" not in results:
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
    return "\n".join(lines) + "\n"
