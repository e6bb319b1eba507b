import time
from uuid import uuid4

import click
from rich.progress import TaskID

from infra import config
from samtal.client import Client
from samtal.terminal import progress

POLL_SECONDS = 0.2


@click.command("rebuild")
def command() -> None:
    """Rebuild the counters from the event feeds. The services keep running."""
    client = Client(config.load(), ["ops"])
    # The id makes the request idempotent, so it can be retried if the response is lost.
    rebuild_id = str(uuid4())
    state = client.post("metrics", "/rebuild", {"id": rebuild_id})
    with progress() as bars:
        tasks: dict[str, TaskID] = {}
        while state["id"] == rebuild_id and state["state"] == "running":
            time.sleep(POLL_SECONDS)
            state = client.get("metrics", "/rebuild")
            for source in state["sources"]:
                name = source["source"]
                if name not in tasks:
                    tasks[name] = bars.add_task(f"Counting {name}")
                bars.update(tasks[name], completed=source["position"], total=source["head"])
    if state["id"] != rebuild_id:
        raise click.ClickException("Another rebuild has started, so this one's result is unknown.")
    if state["state"] != "done":
        raise click.ClickException(f"The counters are unchanged. {state['error']}")
    events = sum(source["position"] for source in state["sources"])
    click.echo(f"Rebuilt from {events} events.")
