"""The access log, the audit log, export, erasure, key rotation and harassment reports."""
