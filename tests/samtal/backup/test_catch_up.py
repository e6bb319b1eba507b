"""The services that catch up after a restore get ports that nothing takes meanwhile."""

from pathlib import Path

from infra.config import SERVICES
from samtal.backup.catch_up import free_addresses


def test_outgoing_connections_cannot_take_the_ports():
    first_outgoing, _ = Path("/proc/sys/net/ipv4/ip_local_port_range").read_text().split()

    ports = {int(address.partition(":")[2]) for address in free_addresses().values()}

    assert len(ports) == len(SERVICES)
    assert max(ports) < int(first_outgoing)
