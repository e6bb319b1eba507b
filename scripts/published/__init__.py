"""Generates documents from the code: schemas, AsyncAPI, tables and the release record."""

import warnings

# The generators import the services, and so eventlet. Decision 0001 explains why we keep it.
warnings.filterwarnings("ignore", message="(?s).*Eventlet is deprecated")
