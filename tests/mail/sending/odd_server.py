"""A mail server whose replies a test can replace."""

import socketserver
from collections.abc import Callable


class Conversation(socketserver.StreamRequestHandler):
    """One connection. The server's `interfere` can replace the reply to a command, or to `.`."""

    def handle(self) -> None:
        self.accepted = 0
        self.recipient = b""
        self.wfile.write(b"220 Hej\r\n")
        for line in self.rfile:
            command = line[:4].upper()
            if command == b"RCPT":
                self.recipient = line
            reply = self.server.interfere(self, command)
            if reply == b"":
                return
            if reply is None and command == b"DATA":
                self.wfile.write(b"354 Go on\r\n")
                while self.rfile.readline() not in (b".\r\n", b""):
                    pass
                reply = self.server.interfere(self, b".")
                if reply is None:
                    self.accepted += 1
                    self.server.recipients.append(self.recipient)
            self.wfile.write((reply or b"250 OK") + b"\r\n")


Interference = Callable[[Conversation, bytes], bytes | None]
"""Returns a reply, an empty one to hang up, or None for the usual one."""
