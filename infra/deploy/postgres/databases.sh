#!/usr/bin/env bash
# Run once, by the image, on an empty volume: a role and a database for each service, by `samtal secrets`.
set -euo pipefail

psql --no-psqlrc --quiet --username "$POSTGRES_USER" --dbname postgres --file /run/secrets/databases.sql
