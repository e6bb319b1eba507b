#!/usr/bin/env bash
# Creates a role and a database for each service, with the SQL that `samtal secrets` wrote.
# The PostgreSQL image runs this script once, when it initialises an empty volume.
set -euo pipefail

psql --no-psqlrc --quiet --username "$POSTGRES_USER" --dbname postgres --file /run/secrets/databases.sql
