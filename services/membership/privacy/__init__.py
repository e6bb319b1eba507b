"""Work on all personal data at once: export, erasure and key rotation."""
