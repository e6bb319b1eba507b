"""The benchmark of every read and every long job, in a party of the real size."""

import warnings

warnings.filterwarnings("ignore", message="(?s).*Eventlet is deprecated")
