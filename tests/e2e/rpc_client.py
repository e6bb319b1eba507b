"""A plain nameko RPC client that imports nothing from Samtal.

`rpc_client.py URI '["token", "service", "method", [args]]' …` prints the result of each call.
"""

import json
import sys

import eventlet

eventlet.monkey_patch()

from nameko.exceptions import RemoteError  # noqa: E402
from nameko.standalone.rpc import ServiceRpcProxy  # noqa: E402

uri, *calls = sys.argv[1:]
for call in calls:
    token, service, method, args = json.loads(call)
    context = {} if token is None else {"token": token}
    with ServiceRpcProxy(service, {"AMQP_URI": uri}, context_data=context, timeout=60) as proxy:
        try:
            answer = {"result": getattr(proxy, method)(*args)}
        except RemoteError as error:
            answer = {"error": error.exc_type, "value": error.value}
        except Exception as error:  # nameko re-raises its own errors with their original type.
            answer = {"error": type(error).__name__, "value": str(error)}
    print(json.dumps(answer))
