"""Follows the Kubernetes guide on a real node, and replaces pods while conversations are reported.

Run it as root with `make kubernetes`. It needs Docker, psql and what `node` names.
"""

import json
import os
import pty
import re
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from threading import Event

import requests

from infra.config import SERVICES
from infra.localisation import clock
from tests.containers.stack import BRANCH, Caller, Failed, Stack, report
from tests.servers.smtp import SmtpServer
from tests.support.operating_guide import BLOCK, FOLDER
from tests.support.process import PROJECT, eventually

NODE = Path(__file__).with_name("node")
NODE_ADDRESS = "10.244.0.1"
IMAGE = "samtal-kubernetes:test"
PAUSE_IMAGE = "samtal-kubernetes:pause"
MANIFESTS = "infra/deploy/kubernetes"
PASSWORD = "node"
ANSWERS = {
    "Password for user postgres:": PASSWORD,
    "password for user 'admin':": PASSWORD,
    "Name:": "Petra Partsson",
    "E-mail address:": "petra@example.org",
    "Branch:": "Stockholm",
    "with it? [y/N]:": "y",
}
CLIENTS = 4
MAX_REPORTS_PER_CLIENT = 5000
REPORT_INTERVAL_SECONDS = 0.2
LIMIT_SECONDS = 600


def find_image(name: str, file: str) -> str:
    return re.findall(rf"image: ({name}:\S+)", (PROJECT / file).read_text("utf-8"))[0]


GATEWAY_IMAGE = find_image("nginx", f"{MANIFESTS}/gateway.yaml")
DATABASE_IMAGE = find_image("postgres", "docker-compose.yml")
BROKER_IMAGE = find_image("rabbitmq", "docker-compose.yml")


class Cluster(Stack):
    """A clone of the project, from which the operator installs Samtal on the node."""

    def kubectl(self, command: str) -> str:
        return self.run("kubectl", "--namespace", "samtal", *command.split())

    def secret(self, container: str, name: str) -> str:
        return (self.folder / "secrets/kubernetes" / container / name).read_text("utf-8").strip()

    def url(self, service: str = "gateway") -> str:
        address = self.kubectl(f"get service {service} --output jsonpath={{.spec.clusterIP}}")
        return f"http://{address}:8080"

    def list_pods(self, selector: str = "app") -> list[dict]:
        return json.loads(self.kubectl(f"get pods --selector {selector} --output json"))["items"]

    def await_pods(self) -> None:
        """Wait until the new pods are ready and the old pods have exited."""
        self.kubectl(f"rollout status deployment --timeout {LIMIT_SECONDS}s")
        for pod in self.list_pods():
            if "deletionTimestamp" in pod["metadata"]:
                self.kubectl(f"wait --for delete pod/{pod['metadata']['name']} --timeout 120s")
            else:
                status = pod["status"]
                containers = status["containerStatuses"] + status.get("initContainerStatuses", [])
                assert not any(container["restartCount"] for container in containers), containers

    def type(self, commands: str) -> None:
        """Run commands in a terminal, and answer their prompts as the operator would."""
        terminal, other_end = pty.openpty()
        shell = ["setsid", "--ctty", "timeout", "--foreground", str(LIMIT_SECONDS), "bash"]
        streams = dict.fromkeys(("stdin", "stdout", "stderr"), other_end)
        process = subprocess.Popen(
            [*shell, "-eo", "pipefail", "-c", commands], cwd=self.folder, **streams
        )
        os.close(other_end)
        output = ""
        # Reading fails when the shell has exited.
        with suppress(OSError), open(terminal, "r+b", buffering=0) as file:  # noqa: PTH123
            while text := file.read(4096):
                output += text.decode(errors="replace")
                for prompt, answer in ANSWERS.items():
                    if output.rstrip(" ").endswith(prompt):
                        file.write(f"{answer}\n".encode())
        assert process.wait() == 0, output


class CountingCaller(Caller):
    """A client that counts the status codes of its POST requests, including the retries."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster)
        self.outcomes: list[int | str] = []

    def post(self, path: str, body: object) -> requests.Response:
        try:
            response = super().post(path, body)
        except requests.ConnectionError:
            self.outcomes.append("connection error")
            raise
        self.outcomes.append(response.status_code)
        return response


def say(text: str) -> None:
    print(time.strftime("%X"), text.strip(), flush=True)


def read_guide(words: str) -> str:
    """Return the guide's block of commands that contains these words."""
    blocks = BLOCK.findall((FOLDER / "kubernetes.md").read_text("utf-8"))
    [block] = [block for _, block in blocks if words in block]
    return block


def prepare(cluster: Cluster) -> None:
    """Do the work that needs Docker or the internet, since the node has neither."""
    cluster.folder.mkdir()
    cluster.copy()
    cluster.run("scripts/setup", "run")
    cluster.run("docker", "build", "--tag", IMAGE, "--file", "infra/deploy/Dockerfile", ".")
    pause = f'FROM {IMAGE}\nENTRYPOINT ["sleep", "infinity"]'.encode()
    subprocess.run(["docker", "build", "-q", "--tag", PAUSE_IMAGE, "-"], input=pause, check=True)
    images = (IMAGE, PAUSE_IMAGE, GATEWAY_IMAGE, DATABASE_IMAGE, BROKER_IMAGE)
    cluster.run("docker", "save", "--output", "../images.tar", *images)


def run_server(cluster: Cluster, name: str, image: str, env: dict[str, str], *args: str) -> None:
    # Without a request, the server would get almost no processor time while Samtal's pods start.
    containers = [{"name": name, "resources": {"requests": {"cpu": "100m"}}}]
    spec = {"hostNetwork": True, "securityContext": {"runAsUser": 999}, "containers": containers}
    options = [f"--overrides={json.dumps({'spec': spec})}", "--override-type=strategic"]
    options += [f"--env={key}={value}" for key, value in env.items()]
    cluster.run("kubectl", "run", name, "--image", image, *options, "--", *args)


def start_servers(cluster: Cluster) -> None:
    """Start PostgreSQL and RabbitMQ on the node's address, as db.example and mq.example."""
    cluster.run("ctr", "--namespace", "k8s.io", "images", "import", "../images.tar")
    # The node's host name is PASSWORD. Without nullglob, the stand-in image needs an init script.
    database = {"POSTGRES_PASSWORD_FILE": "/etc/hostname", "BASHOPTS": "nullglob"}
    run_server(cluster, "db", DATABASE_IMAGE, database, "postgres", "-c", "max_connections=400")
    broker = {"RABBITMQ_DEFAULT_USER": "admin", "RABBITMQ_DEFAULT_PASS": PASSWORD}
    broker["RABBITMQ_ENABLED_PLUGINS"] = "rabbitmq_management"
    run_server(cluster, "mq", BROKER_IMAGE, broker, "rabbitmq-server")
    for port in ("db.example/5432", "mq.example/5672", "mq.example/15672"):
        probe = ["bash", "-c", f"exec 2>&- </dev/tcp/{port}"]
        eventually(lambda probe=probe: subprocess.call(probe) == 0, f"{port} is open", 180)


def choose_image(cluster: Cluster, tag: str) -> None:
    """Give the image a new tag on the node, and put that tag in the kustomization."""
    names = (f"docker.io/library/{IMAGE}", f"registry.example.org/samtal:{tag}")
    cluster.run("ctr", "--namespace", "k8s.io", "images", "tag", "--force", *names)
    cluster.run("sed", "-i", f"s/newTag: [^}}]*/newTag: {tag}/", f"{MANIFESTS}/kustomization.yaml")


def delete_one_pod_of_each(cluster: Cluster) -> None:
    pods = [cluster.list_pods(f"app={name}")[0] for name in (*SERVICES, "gateway", "watch")]
    cluster.kubectl("delete pod " + " ".join(pod["metadata"]["name"] for pod in pods))


def kill_all_counting_pods(cluster: Cluster) -> None:
    """Send SIGKILL to both replicas, so that no request or event is finished in good order."""
    for pod in cluster.list_pods("app=campaign") + cluster.list_pods("app=metrics"):
        container = pod["status"]["containerStatuses"][0]["containerID"].split("//")[1]
        cluster.run("ctr", "--namespace", "k8s.io", "tasks", "kill", "-s", "KILL", container)
        cluster.kubectl(f"delete pod {pod['metadata']['name']} --now --wait=false")


def upgrade(cluster: Cluster) -> None:
    choose_image(cluster, "second")
    cluster.type("\n".join(read_guide("samtal setup").splitlines()[:-1]))
    cluster.kubectl("rollout restart deployment/gateway")


def roll_back(cluster: Cluster) -> None:
    bindings = (
        "http://mq.example:15672/api/bindings/samtal/e/campaign.events/q/metrics.subscription"
    )
    admin = ("admin", PASSWORD)
    before = requests.get(bindings, auth=admin, timeout=60).json()
    requests.post(
        bindings, json={"routing_key": "newer_event"}, auth=admin, timeout=60
    ).raise_for_status()
    choose_image(cluster, "first")
    cluster.type(read_guide("remove_newer_bindings"))
    assert requests.get(bindings, auth=admin, timeout=60).json() == before
    cluster.await_pods()
    assert "samtal:second" not in cluster.kubectl("get pods --output jsonpath={..spec..image}")


def restore(cluster: Cluster, caller: Caller, total: int) -> None:
    """Back up `total` conversations, report one more, and see that a restore removes it."""
    say(cluster.kubectl("exec deployment/watch -- samtal backup /backups"))
    caller.log(report())
    caller.await_count(total + 1)
    cluster.type(read_guide("--replicas 0") + read_guide("samtal restore"))
    cluster.await_pods()
    caller.await_count(total)
    say("The backup is restored.")


def spread_and_lose_node(cluster: Cluster) -> None:
    """Offer the scheduler a second node, which runs nothing, and then take that node away."""
    node = {
        "apiVersion": "v1",
        "kind": "Node",
        "metadata": {"name": "second", "labels": {"kubernetes.io/hostname": "second"}},
        # The scheduler avoids this node unless the manifests demand it.
        "spec": {"taints": [{"key": "simulated", "effect": "PreferNoSchedule"}]},
        "status": {
            "capacity": {"cpu": "2", "memory": "4Gi", "pods": "20"},
            "conditions": [{"type": "Ready", "status": "True"}],
        },
    }
    cluster.type(f"kubectl create --filename - <<<'{json.dumps(node)}'")
    eventually(lambda: "not-ready" not in cluster.kubectl("get nodes -o json"), "it is ready", 30)
    delete_one_pod_of_each(cluster)
    for name in (*SERVICES, "gateway"):
        nodes = {pod["spec"].get("nodeName") for pod in cluster.list_pods(f"app={name}")}
        assert nodes == {"node", "second"}, (name, nodes)
    cluster.kubectl("cordon second")
    eventually(lambda: "io/unschedulable" in cluster.kubectl("get nodes -o json"), "a taint", 30)
    cluster.kubectl("delete pods --field-selector spec.nodeName=second --force")


def report_during(disturb: Callable[[Cluster], None], cluster: Cluster) -> int:
    """Report conversations until the pods have recovered. Return the number of reports."""
    caller = CountingCaller(cluster)
    is_over = Event()

    def send_reports() -> int:
        sent = 0
        while sent < MAX_REPORTS_PER_CLIENT and not is_over.wait(REPORT_INTERVAL_SECONDS):
            caller.log(report())
            sent += 1
        return sent

    before = {pod["metadata"]["name"] for pod in cluster.list_pods()}
    with ThreadPoolExecutor(CLIENTS) as pool:
        clients = [pool.submit(send_reports) for _ in range(CLIENTS)]
        try:
            eventually(lambda: len(caller.outcomes) >= 50, "the load has started")
            disturb(cluster)
            cluster.await_pods()
        finally:
            is_over.set()
    reports = sum(client.result() for client in clients)
    replaced = before - {pod["metadata"]["name"] for pod in cluster.list_pods()}
    outcomes = dict(Counter(caller.outcomes))
    say(f"{disturb.__name__}: {len(replaced)} pods replaced, {reports} reports, {outcomes}")
    return reports


def check_health(cluster: Cluster, caller: Caller) -> None:
    eventually(lambda: caller.get("/health").ok, "/health reports no problem", LIMIT_SECONDS)
    say(cluster.kubectl("exec deployment/watch -- samtal doctor"))
    assert any((cluster.folder.parent / "backups").glob("samtal-*.backup"))


def exercise(cluster: Cluster, relay: SmtpServer) -> None:
    start_servers(cluster)
    choose_image(cluster, "first")
    # The node has no registry to pull from.
    cluster.run("sed", "-i", "s/PullPolicy: Always/PullPolicy: Never/", f"{MANIFESTS}/gateway.yaml")
    (cluster.folder / "secrets").mkdir()
    settings = f"SAMTAL_SMTP_URL={relay.env['SAMTAL_SMTP_URL']}\n"
    (cluster.folder / "secrets/relay.env").write_text(settings)
    say("Following the guide.")
    cluster.type(read_guide("samtal setup"))
    cluster.await_pods()
    cluster.authorise()
    caller = Caller(cluster)
    today = clock.today()
    total = 0
    member = {"name": "Kim Öst", "email": "kim@party.example", "unit": BRANCH, "source": "digital"}
    caller.post("/membership/members", {**member, "joined_on": str(today)}).raise_for_status()
    eventually(lambda: relay.received(member["email"]), "the welcome message arrives", 300)
    check_health(cluster, caller)
    for disturb in (spread_and_lose_node, kill_all_counting_pods, upgrade, roll_back):
        total += report_during(disturb, cluster)
        caller.await_count(total)
    restore(cluster, caller, total)
    caller.log(report())
    caller.await_count(total + 1)
    recruited = caller.get(f"/metrics/goals/members_recruited?unit={BRANCH}&year={today.year}")
    assert recruited.json()["value"] == len(relay.received(member["email"])) == 1
    check_health(cluster, caller)
    say(f"Passed: exactly {total + 1} conversations and one new member are counted.")


def main() -> None:
    """Start the node, and run this module again inside its namespaces, with the node's folder."""
    if sys.argv[1:]:
        cluster = Cluster(Path(sys.argv[1], "samtal"))
        with SmtpServer(Path(sys.argv[1], "mail"), 25, host=NODE_ADDRESS) as relay:
            try:
                exercise(cluster, relay)
            except (AssertionError, Failed):
                print(cluster.kubectl("get pods,events --all-namespaces")[-8000:])
                raise
        return
    with tempfile.TemporaryDirectory(prefix="samtal-node-") as folder:
        say("Building the images.")
        prepare(Cluster(Path(folder, "samtal")))
        try:
            say(f"Starting the node in {folder}.")
            subprocess.run([NODE, "start", folder], check=True)
            inside = [sys.executable, "-m", "tests.kubernetes", folder]
            sys.exit(subprocess.call([NODE, "enter", folder, *inside]))
        finally:
            subprocess.run([NODE, "stop", folder], check=True)


if __name__ == "__main__":
    main()
