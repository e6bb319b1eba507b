"""pymap as an IMAP server with implicit TLS: imap.py PORT.

It reads its certificate from the current folder. pymap's own command offers only STARTTLS.
"""

import asyncio
import ssl
import sys
from argparse import Namespace

from proxyprotocol.sock import SocketInfo
from pymap.backend.dict import DictBackend
from pymap.imap import IMAPServer
from pysasl.hashing import Cleartext

USER = "studs"
PASSWORD = 'hem "ligt'


async def serve(port: int) -> None:
    options = Namespace(demo_data=False, demo_user=USER, demo_password=PASSWORD, tls=False)
    unset = ("host", "port", "debug", "cert", "key", "proxy_protocol")
    vars(options).update(dict.fromkeys(unset))
    # The default hash takes half a second for each login.
    backend, config = await DictBackend.init(options, hash_context=Cleartext())
    config.apply_context()
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    context.load_cert_chain("certificate.pem", "key.pem")
    imap = IMAPServer(backend.login, config)

    # proxyprotocol's own callback keeps no reference to its task, so the garbage collector would
    # close idle connections.
    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await imap(reader, writer, SocketInfo.get(writer, None))

    server = await asyncio.start_server(accept, "127.0.0.1", port, ssl=context)
    await server.serve_forever()


if __name__ == "__main__":
    asyncio.run(serve(int(sys.argv[1])))
