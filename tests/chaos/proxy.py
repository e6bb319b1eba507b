"""TCP proxies that inject network faults by cutting, delaying or withholding traffic."""

import asyncio
import threading
from collections.abc import Coroutine, Iterator, Sequence
from contextlib import contextmanager, suppress
from typing import Any, Literal, NamedTuple

from tests.servers import free_ports
from tests.support.process import eventually

LOCALHOST = "127.0.0.1"
CHUNK = 1 << 16
INTRODUCTION = 1 << 13
"""How many of a client's first bytes the proxy records to identify the connection."""

ACK = b"\x00\x3c\x00\x50"
"""The AMQP method id of basic.ack, used for publisher confirms and consumer acks."""

Side = Literal["client", "broker"]


class Withheld(NamedTuple):
    """A rule that selects which acknowledgements the proxy blocks.

    The `side` field is the sender: "client" or "broker". The `named` field is a queue or exchange
    name. The rule applies to connections whose first bytes contain that name. The `marker` field
    identifies an acknowledgement. A mail server counts as the broker.
    """

    side: Side
    named: bytes
    marker: bytes = ACK


class Network:
    """Runs all proxies in one background thread."""

    def __init__(self) -> None:
        self._loop = asyncio.new_event_loop()
        self._listening: list[asyncio.Server] = []
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)
        self._thread.start()

    def proxy(self, target: int) -> "Proxy":
        """Start a proxy to the local port `target`."""
        (port,) = free_ports(1)
        proxy = Proxy(self, port, target)
        self.run(self._open(proxy))
        return proxy

    def run(self, work: Coroutine[Any, Any, Any]) -> None:
        """Run a coroutine in the background thread and wait for it to finish."""
        asyncio.run_coroutine_threadsafe(work, self._loop).result(30)

    def close(self) -> None:
        """Close all connections and stop the background thread."""
        self.run(self._cancel())
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join(10)
        self._loop.close()

    async def _open(self, proxy: "Proxy") -> None:
        server = await asyncio.start_server(proxy.accepted, LOCALHOST, proxy.port)
        self._listening.append(server)

    async def _cancel(self) -> None:
        for server in self._listening:
            server.close()
        tasks = asyncio.all_tasks() - {asyncio.current_task()}
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)


class Proxy:
    """A TCP proxy to a local port that can inject network faults."""

    def __init__(self, network: Network, port: int, target: int) -> None:
        self.port = port
        self.has_withheld = False
        """Whether an acknowledgement has been withheld since the last call to `withhold`."""
        self._network = network
        self.target = target
        """The port to which new connections go."""
        self._delay = 0.0
        self._refuses = False
        self._drops_answers = False
        self._withheld: Withheld | None = None
        self._flowing = asyncio.Event()
        self._flowing.set()
        self._open: set[asyncio.StreamWriter] = set()

    def cut(self) -> None:
        """Close all connections and refuse new ones until `heal` is called."""
        self._network.run(self._cut())

    def delay(self, seconds: float) -> None:
        """Delay traffic by `seconds` in each direction."""
        self._delay = seconds

    def black_hole(self) -> None:
        """Block all traffic but keep connections open, until `heal` is called."""
        self._network.run(self._swallow())

    def drop_answers(self) -> None:
        """Forward requests, but close the connection instead of forwarding the response.

        This lasts until `heal` is called.
        """
        self._drops_answers = True

    def heal(self) -> None:
        """Resume normal forwarding. Blocked data is delivered, like retransmitted packets."""
        self._network.run(self._heal())

    def withhold(self, what: Withheld | None) -> None:
        """Stall each connection at the first acknowledgement that matches the rule.

        Stalled connections never resume. Pass None to clear the rule.
        """
        self.has_withheld = False
        self._withheld = what

    async def _cut(self) -> None:
        self._refuses = True
        for writer in self._open:
            writer.transport.abort()

    async def _swallow(self) -> None:
        self._flowing.clear()

    async def _heal(self) -> None:
        self._delay = 0.0
        self._refuses = False
        self._drops_answers = False
        self._flowing.set()

    async def accepted(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Forward data in both directions until the connection closes."""
        if self._refuses:
            writer.transport.abort()
            return
        self._open.add(writer)
        away: asyncio.StreamWriter | None = None
        said = bytearray()
        try:
            await self._flowing.wait()
            back, away = await asyncio.open_connection(LOCALHOST, self.target)
            self._open.add(away)
            there = self._pass("client", reader, away, said)
            await asyncio.gather(there, self._pass("broker", back, writer, said))
        except (OSError, asyncio.CancelledError):
            pass  # The target is unreachable or the proxy is shutting down.
        finally:
            for stream in (writer, away):
                if stream is not None:
                    self._open.discard(stream)
                    stream.transport.abort()

    async def _pass(
        self,
        side: Side,
        reader: asyncio.StreamReader,
        writer: asyncio.StreamWriter,
        said: bytearray,
    ) -> None:
        with suppress(OSError):
            while data := await reader.read(CHUNK):
                if side == "client" and len(said) < INTRODUCTION:
                    said += data
                if side == "broker" and self._drops_answers:
                    break
                if self._withholds(side, data, said):
                    self.has_withheld = True
                    return  # Leave the connection open, so that the peer keeps waiting.
                if self._delay:
                    await asyncio.sleep(self._delay)
                await self._flowing.wait()
                writer.write(data)
                await writer.drain()
        writer.close()

    def _withholds(self, side: Side, data: bytes, said: bytearray) -> bool:
        rule = self._withheld
        return rule is not None and side == rule.side and rule.marker in data and rule.named in said


@contextmanager
def withheld(proxies: Sequence[Proxy], what: Withheld) -> Iterator[None]:
    """Block matching acknowledgements for the duration of the `with` block.

    The block starts once a proxy has blocked one acknowledgement.
    """
    for proxy in proxies:
        proxy.withhold(what)
    try:
        eventually(lambda: any(p.has_withheld for p in proxies), f"{what} is withheld", 120)
        yield
    finally:
        for proxy in proxies:
            proxy.withhold(None)
