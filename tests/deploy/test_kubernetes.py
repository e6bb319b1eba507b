"""Validates the Kubernetes manifests, and compares them with Compose, without a cluster."""

import subprocess
import sys
from pathlib import Path
from typing import Any

import kubernetes_validate
import pytest
import yaml
from cryptography.fernet import Fernet

from infra.config import DEFAULT_PORTS, SERVICES
from samtal.keys.container_secrets import Logins, secrets_by_container
from samtal.keys.key_file import KeyFile, Seed
from tests.support.process import PROJECT

FOLDER = PROJECT / "infra/deploy/kubernetes"
COMPOSE = yaml.safe_load((PROJECT / "docker-compose.yml").read_text(encoding="utf-8"))["services"]
VERSIONS = ("1.31", "1.37")
"""The oldest and newest Kubernetes versions that the manifests are validated against."""

RESOURCES = {
    f"{resource['kind']} {resource['metadata']['name']}": resource
    for name in yaml.safe_load((FOLDER / "kustomization.yaml").read_text())["resources"]
    if (FOLDER / name).is_file()
    for document in yaml.safe_load_all((FOLDER / name).read_text())
    for resource in document.get("items", [document])
}
OURS = (*SERVICES, "watch")


def pod_of(name: str) -> dict[str, Any]:
    pod: dict[str, Any] = RESOURCES[f"Deployment {name}"]["spec"]["template"]["spec"]
    return pod


def secret_files(environment: dict[str, Any]) -> dict[str, str]:
    paths = {name: str(value) for name, value in environment.items()}
    return {name: path for name, path in paths.items() if path.startswith("/run/secrets/")}


@pytest.mark.parametrize("name", RESOURCES)
def test_each_resource_matches_its_schema(name: str) -> None:
    for version in VERSIONS:
        kubernetes_validate.validate(RESOURCES[name], version, strict=True)


@pytest.mark.parametrize("name", SERVICES)
def test_each_service_is_selected_by_its_own_labels(name: str) -> None:
    deployment, service = (
        RESOURCES[f"{kind} {name}"]["spec"] for kind in ("Deployment", "Service")
    )
    assert deployment["template"]["metadata"]["labels"] == {"app": name, "tier": "service"}
    assert deployment["selector"] == {"matchLabels": {"app": name}}
    assert RESOURCES[f"PodDisruptionBudget {name}"]["spec"]["selector"] == deployment["selector"]
    assert service["selector"] == {"app": name}
    assert service["ports"][0]["port"] == DEFAULT_PORTS[name]


@pytest.mark.parametrize("name", OURS)
def test_each_pod_has_same_secrets_as_in_compose(name: str) -> None:
    [container] = pod_of(name)["containers"]
    own = {variable["name"]: variable.get("value") for variable in container["env"]}
    files = secret_files(RESOURCES["ConfigMap platform"]["data"] | own)
    assert files == secret_files(COMPOSE[name]["environment"])
    [secret] = [
        volume["secret"]["secretName"] for volume in pod_of(name)["volumes"] if "secret" in volume
    ]
    assert f"secrets-{secret}:/run/secrets:ro" in COMPOSE[name]["volumes"]
    keys = KeyFile("secret", (Fernet.generate_key().decode(),))
    logins = Logins(Seed("server"), "database:5432", ["broker:5672"])
    folder = secrets_by_container(keys, logins)[secret]
    assert {Path(path).name for path in files.values()} <= folder.keys()
    has_relay = {"secretRef": {"name": "relay"}} in container["envFrom"]
    assert has_relay == bool(COMPOSE[name]["environment"]["SAMTAL_SMTP_URL"])


@pytest.mark.slow
def test_migration_has_settings_to_try_its_database(tmp_path: Path) -> None:
    [container] = pod_of("mail")["initContainers"]
    keys = KeyFile("secret", (Fernet.generate_key().decode(),))
    logins = Logins(Seed("server"), "127.0.0.1:1", ["broker:5672"])
    for name, text in secrets_by_container(keys, logins)["mail"].items():
        (tmp_path / name).write_text(text)
    own = {variable["name"]: variable.get("value", "mail") for variable in container["env"]}
    settings = RESOURCES["ConfigMap platform"]["data"] | own | {"SAMTAL_HOME": str(tmp_path)}
    env = {name: value.replace("/run/secrets", str(tmp_path)) for name, value in settings.items()}
    arguments = [argument.replace("$(SERVICE)", "mail") for argument in container["args"]]
    command = [sys.executable, "-m", *arguments]
    result = subprocess.run(command, env=env, capture_output=True, text=True, check=False)
    assert "Connection refused" in result.stderr


@pytest.mark.parametrize("name", [*OURS, "gateway"])
def test_containers_are_unprivileged_and_have_memory_limits(name: str) -> None:
    pod = pod_of(name)
    assert pod["securityContext"]["runAsNonRoot"] is True
    for container in [*pod.get("initContainers", []), *pod["containers"]]:
        assert container["securityContext"] == {
            "readOnlyRootFilesystem": True,
            "allowPrivilegeEscalation": False,
            "capabilities": {"drop": ["ALL"]},
        }
        assert "memory" in container["resources"]["limits"]


@pytest.mark.parametrize("name", [*SERVICES, "gateway"])
def test_replicas_must_be_spread_over_the_usable_nodes(name: str) -> None:
    labels = RESOURCES[f"Deployment {name}"]["spec"]["template"]["metadata"]["labels"]
    rules = {
        constraint["topologyKey"]: constraint
        for constraint in pod_of(name)["topologySpreadConstraints"]
    }
    rule = rules["kubernetes.io/hostname"]
    assert rule["whenUnsatisfiable"] == "DoNotSchedule"
    assert rule["nodeTaintsPolicy"] == "Honor"
    assert rule["labelSelector"]["matchLabels"].items() <= labels.items()
    assert "app" in {*rule["labelSelector"]["matchLabels"], *rule["matchLabelKeys"]}


@pytest.mark.parametrize(
    ("server", "resolver", "domain"),
    [("10.43.0.10", "10.43.0.10", "cluster.local"), ("fd00::a", "[fd00::a]", "party.internal")],
)
def test_gateway_configuration_is_adapted_to_the_cluster(
    tmp_path: Path, server: str, resolver: str, domain: str
) -> None:
    (tmp_path / "resolv.conf").write_text(
        f"search samtal.svc.{domain} svc.{domain} {domain}\n"
        f"nameserver {server}\nnameserver 192.0.2.1\noptions ndots:5\n"
    )
    [container] = pod_of("gateway")["containers"]
    script = container["command"][-1].replace("exec nginx", "true")
    script = script.replace("/tmp/nginx.conf", str(tmp_path / "nginx.conf"))
    script = script.replace("/etc/samtal/", f"{PROJECT}/infra/deploy/gateway/")
    script = script.replace("/etc/resolv.conf", str(tmp_path / "resolv.conf"))
    subprocess.run(["bash", "-c", script], check=True)
    config = (tmp_path / "nginx.conf").read_text()
    assert f"resolver {resolver} valid=5s" in config
    assert "worker_processes 2;" in config
    for name in SERVICES:
        assert f"http://{name}.samtal.svc.{domain}:{DEFAULT_PORTS[name]};" in config
        assert f"http://{name}:" not in config
