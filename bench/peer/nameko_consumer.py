"""A conventional nameko consumer that counts each event in its own transaction."""

import eventlet

eventlet.monkey_patch()

import os  # noqa: E402
from datetime import date  # noqa: E402

from nameko.containers import ServiceContainer  # noqa: E402
from nameko.events import event_handler  # noqa: E402
from sqlalchemy import create_engine, text  # noqa: E402

MARK_PROCESSED = text("INSERT INTO processed_event VALUES (:id) ON CONFLICT DO NOTHING")
INCREMENT_DAYS = text("""
    INSERT INTO day_counter AS old
    SELECT code, :measure, :day, :count, CASE code WHEN :unit THEN :count ELSE 0 END
    FROM unnest(:units) AS code
    ON CONFLICT (unit, measure, day)
    DO UPDATE SET value = old.value + excluded.value, own = old.own + excluded.own""")
INCREMENT_YEARS = text("""
    INSERT INTO year_counter AS old SELECT unnest(:units), :measure, :year, :count
    ON CONFLICT (unit, measure, year) DO UPDATE SET value = old.value + excluded.value""")

engine = create_engine(os.environ["PEER_DATABASE_URL"].replace("://", "+psycopg2://"), pool_size=10)
with engine.begin() as connection:
    parents = dict(connection.execute(text("SELECT code, parent FROM unit")).all())


class Counting:
    name = "counting"

    @event_handler("campaign", "conversation_logged")
    def count(self, event):
        data = event["data"]
        # All transactions lock units in the same order, child before parent, to avoid deadlocks.
        units = [data["unit"]]
        while parent := parents[units[-1]]:
            units.append(parent)
        day = date.fromisoformat(data["held_on"])
        measure = f"conversations.{data['arena']}"
        values = {**data, "units": units, "measure": measure, "day": day, "year": day.year}
        with engine.begin() as connection:
            if connection.execute(MARK_PROCESSED, {"id": event["id"]}).rowcount:
                connection.execute(INCREMENT_DAYS, values)
                connection.execute(INCREMENT_YEARS, values)


if __name__ == "__main__":
    container = ServiceContainer(Counting, {"AMQP_URI": os.environ["SAMTAL_AMQP_URI"]})
    container.start()
    container.wait()
