"""Validates the Kubernetes manifests and their cross-references without a cluster."""

import json
import re
import subprocess
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

import jsonschema
import kubernetes_validate
import pytest
import yaml

from infra.config import DEFAULT_PORTS, SERVICES
from tests.samtal.promql import unknown_names
from tests.support.process import PROJECT

FOLDER = PROJECT / "infra/deploy/kubernetes"
COMPOSE = yaml.safe_load((PROJECT / "docker-compose.yml").read_text(encoding="utf-8"))["services"]
OWN_SECRETS = {
    "data_key",
    "mail_data_key",
    "signing_key",
    "oidc_client_secret",
    "smtp_url",
    "bounce_url",
}
VERSIONS = ("1.31", "1.37")
"""The oldest and newest Kubernetes versions that the manifests are validated against."""


def resources_in(folder: Path) -> Iterator[dict[str, Any]]:
    """Yield each resource in the folder's kustomization, flattening `List` resources."""
    for name in yaml.safe_load((folder / "kustomization.yaml").read_text())["resources"]:
        if (folder / name).is_dir():
            continue
        for resource in yaml.safe_load_all((folder / name).read_text()):
            yield from resource["items"] if resource["kind"] == "List" else [resource]


RESOURCES = {f"{each['kind']} {each['metadata']['name']}": each for each in resources_in(FOLDER)}
SPECS = yaml.safe_load((FOLDER / "schemas.yaml").read_text())
DEPLOYMENTS = {
    name: RESOURCES[f"Deployment {name}"]["spec"] for name in (*SERVICES, "webhooks", "gateway")
}


@cache
def made_secrets() -> frozenset[str]:
    """Return the names of the secrets that scripts/secrets generates."""
    code = "import runpy; print(*runpy.run_path('scripts/secrets')['contents']({}))"
    command = ["python3", "-c", code]
    result = subprocess.run(command, cwd=PROJECT, capture_output=True, text=True, check=True)
    return frozenset(result.stdout.split())


@pytest.mark.parametrize("name", RESOURCES)
def test_each_resource_matches_its_schema(name: str) -> None:
    resource = RESOURCES[name]
    if resource["kind"] in SPECS:
        jsonschema.validate(resource["spec"], SPECS[resource["kind"]])
        return
    for version in VERSIONS:
        kubernetes_validate.validate(resource, version, strict=True)


def test_pod_template_for_broker_is_valid() -> None:
    spec = RESOURCES["RabbitmqCluster rabbitmq"]["spec"]["override"]["statefulSet"]["spec"]
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "x"}, **spec["template"]}
    for version in VERSIONS:
        kubernetes_validate.validate(pod, version, strict=True)


@pytest.mark.parametrize("name", SERVICES)
def test_each_service_is_selected_by_its_own_labels(name: str) -> None:
    labels = DEPLOYMENTS[name]["template"]["metadata"]["labels"]
    assert DEPLOYMENTS[name]["selector"]["matchLabels"] == {"app": name}
    assert labels == {"app": name, "tier": "service"}
    assert RESOURCES[f"Service {name}"]["spec"]["selector"] == {"app": name}
    spared = RESOURCES[f"PodDisruptionBudget {name}"]["spec"]["selector"]
    assert spared == {"matchLabels": {"app": name}}
    scaled = RESOURCES[f"ScaledObject {name}"]["spec"]
    query = scaled["triggers"][0]["metadata"]["query"]
    assert scaled["scaleTargetRef"]["name"] == name
    assert f'subscription="{name}"' in query
    assert list(unknown_names(query)) == []


OF_THE_PLATFORM = {"SAMTAL_LISTEN_ADDRESS", "SAMTAL_PUBLIC_ADDRESS"}
"""The settings that may differ. Only Compose knows where its gateway is reached."""


def test_services_are_configured_as_in_compose() -> None:
    ours = RESOURCES["ConfigMap samtal"]["data"]
    for name in SERVICES:
        theirs = compose_environment(name)
        container = pod_containers(name)[-1]
        given = ours | {one["name"]: one["value"] for one in container["env"] if "value" in one}
        differ = {key for key in given | theirs if given.get(key) != theirs.get(key)}
        assert differ <= OF_THE_PLATFORM
        port = RESOURCES[f"Service {name}"]["spec"]["ports"][0]["port"]
        assert (given["SAMTAL_DEFAULT_HOST"], port) == ("{service}", DEFAULT_PORTS[name])


def test_webhook_sender_is_configured_as_in_compose() -> None:
    ours, theirs = DEPLOYMENTS["webhooks"], COMPOSE["webhooks"]
    assert (ours["replicas"], ours["strategy"]) == (1, {"type": "Recreate"})
    [container] = pod_containers("webhooks")
    assert container["args"] == theirs["command"]
    given = {one["name"]: one["value"] for one in container["env"] if "value" in one}
    settings = {k: v for k, v in (RESOURCES["ConfigMap samtal"]["data"] | given).items() if v}
    differ = settings.keys() ^ {k for k, v in compose_environment("webhooks").items() if v}
    assert differ == OF_THE_PLATFORM
    assert given["SAMTAL_AMQP_URI"] == theirs["environment"]["SAMTAL_AMQP_URI"]
    assert secret_keys("webhooks", container) == compose_secrets("webhooks")


def test_each_service_has_same_secrets_as_in_compose() -> None:
    for name in SERVICES:
        migrating, running = (secret_keys(name, each) for each in pod_containers(name))
        assert running == compose_secrets(name) <= made_secrets()
        assert migrating == running - OWN_SECRETS
        for container in pod_containers(name):
            paths = {one["mountPath"] for one in container["volumeMounts"] if one["name"] != "tmp"}
            env = [one["value"] for one in container["env"] if "value" in one]
            values = [*RESOURCES["ConfigMap samtal"]["data"].values(), *env]
            assert paths == {path for path in values if path.startswith("/run/secrets/")}


def compose_environment(name: str) -> dict[str, str]:
    """Return a service's Compose environment, with operator-supplied values at their defaults."""
    variables: dict[str, str] = COMPOSE[name]["environment"]
    return {key: re.sub(r"\$\{\w+:-(\w*)\}", r"\1", value) for key, value in variables.items()}


def compose_secrets(name: str) -> set[str]:
    secrets = COMPOSE[name]["secrets"]
    return {each if isinstance(each, str) else each["source"] for each in secrets}


def secret_keys(name: str, container: dict[str, Any]) -> set[str]:
    """Return the keys of the Kubernetes Secret that the container mounts."""
    mounts = [one for one in container["volumeMounts"] if one["name"] == "secrets"]
    keys = {one.get("subPath") or one["subPathExpr"] for one in mounts}
    return {key.replace("$(SERVICE)", name) for key in keys}


def pod_containers(name: str) -> list[dict[str, Any]]:
    """Return a deployment's init containers and main containers."""
    pod = DEPLOYMENTS[name]["template"]["spec"]
    return [*pod.get("initContainers", []), *pod["containers"]]


@pytest.mark.parametrize("name", DEPLOYMENTS)
def test_containers_are_unprivileged_and_have_memory_limits(name: str) -> None:
    assert DEPLOYMENTS[name]["template"]["spec"]["securityContext"]["runAsNonRoot"] is True
    for container in pod_containers(name):
        assert container["securityContext"] == {
            "readOnlyRootFilesystem": True,
            "allowPrivilegeEscalation": False,
            "capabilities": {"drop": ["ALL"]},
        }
        assert "memory" in container["resources"]["limits"]


def test_gateway_resolves_services_through_cluster_dns(tmp_path: Path) -> None:
    [container] = pod_containers("gateway")
    script = container["command"][-1].partition("&&")[0]
    mounted = (PROJECT / "infra/deploy/gateway/nginx.conf", tmp_path / "nginx.conf")
    script = script.replace("/etc/samtal/nginx.conf", str(mounted[0]))
    subprocess.run(["bash", "-c", script.replace("/tmp/nginx.conf", str(mounted[1]))], check=True)
    config = mounted[1].read_text()
    assert "resolver kube-dns.kube-system.svc.cluster.local valid=5s" in config
    for name in SERVICES:
        port = RESOURCES[f"Service {name}"]["spec"]["ports"][0]["port"]
        assert f"http://{name}.samtal.svc.cluster.local:{port};" in config
        assert f"http://{name}:" not in config


def test_labelled_namespace_can_reach_only_the_broker() -> None:
    operating = (PROJECT / "docs/operating/install.md").read_text(encoding="utf-8")
    [(label, value)] = re.findall(r"kubectl label namespace \w+ ([\w-]+)=(\w+)", operating)
    admitted = {"namespaceSelector": {"matchLabels": {label: value}}}
    policies = [each["spec"] for name, each in RESOURCES.items() if "NetworkPolicy" in name]
    rules = [rule for policy in policies for rule in policy.get("ingress", [])]
    assert [one["ports"] for one in rules if admitted in one.get("from", [])] == [[{"port": 5672}]]


def test_each_service_has_its_own_database_and_role() -> None:
    roles = RESOURCES["Cluster postgres"]["spec"]["managed"]["roles"]
    assert {role["name"]: role["passwordSecret"]["name"] for role in roles} == {
        name: f"database-{name}" for name in (*SERVICES, "webhooks", "operator")
    }
    assert [role["inRoles"] for role in roles if "inRoles" in role] == [[*SERVICES, "webhooks"]]
    for name in (*SERVICES, "webhooks"):
        resource = RESOURCES[f"Database {name}"]["spec"]
        assert (resource["name"], resource["owner"]) == (name, name)


def test_configuration_files_for_broker_exist() -> None:
    assert "broker_users.json" in made_secrets()
    given = yaml.safe_load((PROJECT / "infra/deploy/rabbitmq/kustomization.yaml").read_text())
    [topology] = given["configMapGenerator"]
    assert topology == {"name": "topology", "files": ["definitions.json"]}
    json.loads((PROJECT / "infra/deploy/rabbitmq/definitions.json").read_text())
