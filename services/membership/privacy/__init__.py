"""The access log, the audit, export, erasure, key rotation and harassment reports."""
