"""The Alembic environment. It uses the connection from `infra.database.migrate`."""

from alembic import context

context.configure(
    connection=context.config.attributes["connection"],
    version_table=context.config.attributes["version_table"],
    target_metadata=None,
)
context.run_migrations()
