"""Creates and renews the installation's keys, secrets and https certificate."""
