"""Freezes last year's follow-up reports of the party, and of the tried branch and its district."""

from infra.organisation.tree import ROOT
from samtal.client import Client
from samtal.demo.plan import Plan


def freeze_last_year(client: Client, plan: Plan) -> None:
    """Freeze the reports. A later run replays them. The board must have counted everything."""
    year = plan.today.year - 1
    for unit in (ROOT, plan.tried.district, plan.tried.code):
        body = {"id": plan.id("report", unit, year), "unit": unit, "year": year}
        client.post("metrics", "/snapshots", body)
