"""nameko-tracer without personal data. Add `tracer = PrivateTracer()` to a service."""

import logging
import socket

from nameko_tracer import Tracer
from nameko_tracer.adapters import DefaultAdapter


class PrivateAdapter(DefaultAdapter):
    def log(self, level, message, *args, extra):
        route = getattr(extra["worker_ctx"].entrypoint, "route", None)
        if not (route and route.untraced):  # Even the time could reveal the sender.
            super().log(level, message, *args, extra=extra)

    def process(self, message, kwargs):
        # The other attributes of the log record hold the arguments, the result and the exception.
        trace = super().process(message, kwargs)[1]["extra"]["nameko_trace"]
        return message, {"extra": {"nameko_trace": trace}}

    def get_result(self, result):
        return None

    def set_exception(self, data, worker_ctx, exc_info):
        data["exception_type"] = exc_info[0].__name__


class PrivateTracer(Tracer):
    def adapter_factory(self, worker_ctx):
        return PrivateAdapter(
            logging.getLogger("nameko_tracer"), {"hostname": socket.gethostname()}
        )
