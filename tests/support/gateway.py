"""Runs the gateway's configuration in a local nginx."""

import re
import shutil
import subprocess
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

import requests

from infra.config import SERVICES
from tests.servers import free_ports
from tests.servers.process import clean_env
from tests.support.process import PROJECT, eventually

GATEWAY = PROJECT / "infra/deploy/gateway"
CONFIGURATION = (GATEWAY / "nginx.conf").read_text(encoding="utf-8")


@contextmanager
def gateway(
    folder: Path,
    change: Callable[[str], str] = lambda text: text,
    tls: str = "off",
    services: Mapping[str, int] | None = None,
    http_port: int | None = None,
) -> Iterator[tuple[str, Path]]:
    """Run the gateway and yield its URL and log path.

    `services` maps each running service to its port. The certificate is `site.pem` in `folder`.
    """
    port, closed, spare = free_ports(3)
    text = change(CONFIGURATION).replace("/tmp/", f"{folder}/")
    listen = (GATEWAY / f"tls-{tls}.conf").read_text(encoding="utf-8")
    text = text.replace("include /etc/samtal/listen.conf;", listen)
    text = text.replace("/var/lib/certificate", str(folder))
    for name, upstream in (services or dict.fromkeys(SERVICES, closed)).items():
        text = re.sub(rf"http://{name}:\d+", f"http://127.0.0.1:{upstream}", text)
    for old, new in (("8080", port), ("8081", http_port or spare)):
        text = text.replace(f"listen {old}", f"listen 127.0.0.1:{new}")
    path = folder / "nginx.conf"
    log = folder / "log"
    path.write_text(text, encoding="utf-8")
    # If started as root, nginx would otherwise switch to a user that cannot write to `folder`.
    settings = "daemon off; user root;"
    # Debian keeps nginx in /usr/sbin, which is not on an ordinary user's PATH.
    nginx = shutil.which("nginx", path=clean_env()["PATH"]) or "nginx"
    command = [nginx, "-e", "stderr", "-p", str(folder), "-c", str(path), "-g", settings]
    with log.open("ab") as output, subprocess.Popen(command, stdout=output, stderr=output) as nginx:
        url = f"http://127.0.0.1:{port}"
        try:
            eventually(lambda: _answers(url), "the gateway answers")
            yield url, log
        finally:
            nginx.terminate()


def _answers(url: str) -> bool:
    try:
        return requests.get(f"{url}/health/gateway", timeout=5).ok
    except requests.ConnectionError:
        return False
