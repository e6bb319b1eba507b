"""Adds what `bench.history` lacks: the other large tables, and one record of each kind to read."""

from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

from bench.full_size.imports import Registrar
from bench.full_size.installation import Installation, poll
from bench.full_size.people import as_csv, fee_table
from bench.history import UNITS
from bench.screens import LARGEST_BRANCH
from infra.core.chunks import in_chunks
from infra.localisation import clock
from services.training.courses.models import INTRODUCTION_ID
from tests.support.bulk_data import sql_cycle

# How many of each thing there are per member.
AREAS = 0.16
PROPOSALS = 0.1
COMPLETIONS = 0.2
ACCESS_LOG_ENTRIES = 12

SKIP_FOREIGN_KEY_CHECKS = "SET session_replication_role = replica"


def add_with_sql(installation: Installation, campaign_id: str) -> None:
    """Fill the large tables. The services must be stopped, because some tables are locked."""
    link_conversations(installation, campaign_id)
    add_areas(installation, campaign_id)
    add_participants_and_proposals(installation)
    installation.sql("campaign", "ANALYZE")


def add_with_requests(installation: Installation) -> None:
    with ThreadPoolExecutor() as pool:
        fee_import = pool.submit(add_fee_import, installation)
        add_completions(installation)
    fee_import.result()
    add_annual_plan(installation)
    add_single_records(installation)


def day(days_ahead: int) -> str:
    return str(clock.today() + timedelta(days=days_ahead))


def add_campaign(installation: Installation) -> str:
    """Add an election campaign, and return its id."""
    body = {"unit": "SE", "name": "Valet", "method": "door_knocking", "starts_on": day(-364)}
    return str(installation.call("POST", "campaign", "/campaigns", body)["id"])


def link_conversations(installation: Installation, campaign_id: str) -> None:
    installation.sql(
        "campaign",
        SKIP_FOREIGN_KEY_CHECKS,
        f"UPDATE conversation SET campaign_id = '{campaign_id}'",
        """INSERT INTO participation SELECT campaign_id, unit, logged_by, sum(count)
            FROM conversation GROUP BY 1, 2, 3""",
        "VACUUM FULL conversation",
    )


def insert(installation: Installation, table: str, source: str, /, **values: str) -> None:
    columns = ", ".join(f'"{name}"' for name in values)
    selected = ", ".join(values.values())
    installation.sql("campaign", f"INSERT INTO {table} ({columns}) SELECT {selected} FROM {source}")


def add_areas(installation: Installation, campaign_id: str) -> None:
    """Add round areas in a grid. Each has had two assignments, with five tallies each."""
    centres = f"""(SELECT n, 14 + n % 200 * 0.003 AS x, 57 + n / 200 * 0.003 AS y
        FROM generate_series(1, {round(installation.members * AREAS)}) n) centre"""
    ring = """(SELECT json_agg(json_build_array(round((x + 0.001 * cosd(angle))::numeric, 6),
        round((y + 0.001 * sind(angle))::numeric, 6))) FROM generate_series(0, 360, 30) angle)"""
    shared = {"id": "gen_random_uuid()", "round": "1"}
    in_campaign = {"campaign_id": f"'{campaign_id}'", "mode": "'tally'"}
    area = {"unit": sql_cycle(reversed(UNITS)), "name": "'Kvarter ' || n", "door_count": "150"}
    area["polygon"] = (
        f"json_build_object('type', 'Polygon', 'coordinates', json_build_array({ring}))"
    )
    area |= {"west": "x - 0.001", "south": "y - 0.001", "east": "x + 0.001", "north": "y + 0.001"}
    area |= {"exclusive": "true", "digest": "''", "entrances": "'[]'"}
    area["created_at"] = "now() - interval '200 days'"
    insert(installation, "area", centres, **shared, **in_campaign, **area)

    starts = """(SELECT id, unit, now() - make_interval(days => abs(hashtext(name)) % 170 + 7 * n)
        AS start FROM area, generate_series(1, 2) n) starts"""
    assignment = {"area_id": "id", "unit": "unit", "assignee": "gen_random_uuid()"}
    assignment |= {"assigned_at": "start", "until": "start + interval '4 hours'"}
    assignment |= {"ended_at": "start + interval '3 hours'", "end_reason": "'released'"}
    insert(installation, "area_assignment", starts, **shared, **in_campaign, **assignment)

    tally = {"area_id": "area_id", "assignment_id": "id", "unit": "unit", "on": "assigned_at::date"}
    tally |= {"no_answer": "7", "declined": "1", "return_later": "1", "conversation": "4"}
    tally["logged_at"] = "assigned_at + n * interval '20 minutes'"
    insert(installation, "tally", "area_assignment, generate_series(1, 5) n", **shared, **tally)


def add_participants_and_proposals(installation: Installation) -> None:
    members = installation.members
    participant = f"md5('member ' || (abs(hashtext(id::text)) % {members} + n) % {members})::uuid"
    installation.sql(
        "campaign",
        f"""INSERT INTO attendance SELECT id, {participant}, {participant}
            FROM activity, generate_series(1, 8) n WHERE status = 'held'""",
    )
    signup = {"id": "gen_random_uuid()", "activity_id": "activity_id", "member_id": "member_id"}
    signup |= {"remote": "false", "status": "'signed_up'"}
    signup["number"] = "row_number() OVER (PARTITION BY activity_id)"
    insert(installation, "signup", "attendance", **signup)

    proposal = {"id": "gen_random_uuid()", "unit": sql_cycle(UNITS), "to_unit": sql_cycle(UNITS)}
    proposal |= {"source": "'doors'", "topic": "'skola'", "text": "'Fler lärare i skolan'"}
    proposal |= {"is_declined": "false", "is_counted": "true"}
    proposal["week"] = "date_trunc('week', now() - n % 365 * interval '1 day')"
    numbers = f"generate_series(1, {round(members * PROPOSALS)}) n"
    insert(installation, "proposal", numbers, **proposal)


def add_access_log(installation: Installation, mailings: int, days_ago: int) -> None:
    """Log that every member's e-mail address was read for monthly mailings before `days_ago`."""
    installation.sql(
        "membership",
        SKIP_FOREIGN_KEY_CHECKS,
        f"""INSERT INTO access_log (member_id, at, who, purpose, what)
            SELECT id, now() - make_interval(days => {days_ago} + 30 * n), 'service:mail',
                'mailing', 'mail'
            FROM generate_series(1, {mailings}) n, member WHERE status = 'member' ORDER BY 2""",
    )


def add_completions(installation: Installation) -> None:
    member_ids = installation.sql(
        "membership",
        f"""SELECT id FROM member WHERE status = 'member' AND joined_on < '{day(-370)}'
            ORDER BY id LIMIT {round(installation.members * COMPLETIONS)}""",
    ).split()
    items = [
        {
            "member_id": member_id,
            "session_id": str(INTRODUCTION_ID),
            "completed_on": day(-(n % 365)),
        }
        for n, member_id in enumerate(member_ids)
    ]
    for batch in in_chunks(items, 500):
        installation.system.post_batch("training", "/completions/batch", batch)


def add_fee_import(installation: Installation) -> None:
    """Import a fee file for everybody, so that the reads and the erasure meet its stored rows."""
    registrar = Registrar(installation.system.services["membership"], is_fees_only=True)
    import_id = registrar.upload(as_csv(fee_table(range(installation.members))))
    registrar.preview(import_id)
    registrar.apply(import_id)


def add_annual_plan(installation: Installation) -> None:
    call = installation.call
    body = {"unit": "SE", "title": "Fika", "kind": "social", "material": "Bjud på kaffe."}
    template = call("POST", "campaign", "/templates", body)
    body = {"unit": "SE", "title": "Året", "starts_on": day(0), "ends_on": day(300)}
    plan = call("POST", "campaign", "/annual-plans", body)
    entry = {"template_id": template["id"], "title": "Fika", "from": day(0), "to": day(30)}
    call("POST", "campaign", f"/annual-plans/{plan['id']}/entries", entry | {"units": ["SE"]})


def add_single_records(installation: Installation) -> None:
    call = installation.call
    branch = {"unit": LARGEST_BRANCH}
    call("POST", "campaign", "/workplaces", branch | {"name": "Verkstaden"})
    petition = {"title": "Fler bussar", "text": "Vi vill ha fler bussar.", "recipient": "Regionen"}
    call("POST", "membership", "/petitions", branch | petition | {"last_day": day(30)})
    wave = {"name": "Våren", "opens_on": day(30), "closes_on": day(60)}
    call("POST", "membership", "/panel/waves", wave)
    consultation = {"question": "Vad tycker du?", "options": ["Ja", "Nej"], **open_from_now()}
    call("POST", "campaign", "/consultations", branch | consultation)
    mailing = call("POST", "mail", "/mailings", branch | {"subject": "Hej", "text": "Välkommen."})
    poll(lambda: call("GET", "mail", f"/messages/{mailing['id']}")["is_finished"])


def open_from_now() -> dict[str, str]:
    """Return the times of a consultation that opens at once."""
    now = clock.now()
    return {"opens_at": clock.rfc3339(now), "closes_at": clock.rfc3339(now + timedelta(days=9))}
