# Compose has no optional includes, so docker-compose.yml includes this empty file until scripts/install has named the project.
services: {}
