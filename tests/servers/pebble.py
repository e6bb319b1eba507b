"""Pebble, Let's Encrypt's certificate authority for tests. It finds every name at 127.0.0.1."""

import json
import socket
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

import requests

from tests.servers.process import LOCALHOST, Process, clean_env, free_ports


@dataclass(frozen=True)
class Pebble:
    """`own` is the certificate of its API, and `root` signs those that it issues."""

    directory: str
    own: Path
    root: Path
    process: Process


def self_signed(path: Path, names: str, days: int = 2) -> Path:
    """Write a key and its certificate to one file. `names` is like `DNS:localhost,IP:127.0.0.1`."""
    key = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "-")
    subject = ("-subj", "/CN=test", "-addext", f"subjectAltName={names}", "-days", str(days))
    command = ["openssl", "req", "-x509", *key, *subject]
    path.write_bytes(subprocess.check_output(command, env=clean_env(), stderr=subprocess.DEVNULL))
    return path


@contextmanager
def pebble(
    folder: Path, http_port: int, host: str = LOCALHOST, lifetime_seconds: int = 90 * 86400
) -> Iterator[Pebble]:
    """Run the authority at the IP address `host`. It fetches proofs from `http_port`."""
    folder.mkdir()
    port, management, dns, dns_management = free_ports(4)
    own = self_signed(folder / "own.pem", f"IP:{host}")
    settings = {
        "listenAddress": f"{host}:{port}",
        "managementListenAddress": f"{host}:{management}",
        "certificate": str(own),
        "privateKey": str(own),
        "httpPort": http_port,
        "certificateValidityPeriod": lifetime_seconds,
    }
    (folder / "pebble.json").write_text(json.dumps({"pebble": settings}), encoding="utf-8")
    names = ["pebble-challtestsrv", "-dns01", f"{LOCALHOST}:{dns}", "-defaultIPv6", ""]
    names += ["-management", f"{LOCALHOST}:{dns_management}"]
    names += ["-http01", "", "-https01", "", "-tlsalpn01", ""]
    command = ["pebble", "-config", "pebble.json", "-dnsserver", f"{LOCALHOST}:{dns}"]
    env = clean_env(PEBBLE_VA_NOSLEEP=1, PEBBLE_WFE_NONCEREJECT=0, PEBBLE_AUTHZREUSE=0)
    resolver = Process("dns", names, folder, lambda: _listens(LOCALHOST, dns_management), env=env)
    authority = Process(
        "pebble", command, folder, lambda: _listens(host, port, management), env=env
    )
    with ExitStack() as stack, requests.Session() as http:
        for process in (resolver, authority):
            stack.callback(process.kill)
            process.start()
        http.trust_env = False
        root = http.get(f"https://{host}:{management}/roots/0", verify=str(own), timeout=60)
        (folder / "root.pem").write_bytes(root.content)
        yield Pebble(f"https://{host}:{port}/dir", own, folder / "root.pem", authority)


def _listens(host: str, *ports: int) -> bool:
    try:
        for port in ports:
            socket.create_connection((host, port), timeout=5).close()
    except OSError:
        return False
    return True
