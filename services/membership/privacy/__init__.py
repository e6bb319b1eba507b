"""The access log, the audit log, export, erasure and key rotation."""
