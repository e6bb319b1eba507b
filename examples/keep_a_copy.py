"""Keeps a SQLite copy of the current members' contact details, for a newsletter tool."""

import os
import sqlite3
import sys
import time

import requests

POLL_SECONDS = float(os.environ.get("POLL_SECONDS", "5"))
PAGE_SIZE = int(os.environ.get("PAGE_SIZE", "500"))
DETAILS = ("name", "email", "phone", "street", "postal_code", "city", "country")

db = sqlite3.connect("members.db")
db.executescript(f"""
    PRAGMA secure_delete = ON;  -- Otherwise, an erased person's details stay in the file.
    CREATE TABLE IF NOT EXISTS member (id PRIMARY KEY, unit, mail_opted_out, {", ".join(DETAILS)});
    CREATE TABLE IF NOT EXISTS feed (id PRIMARY KEY, position, epoch);
    CREATE VIEW IF NOT EXISTS recipient AS
        SELECT id, unit, name, email FROM member WHERE email IS NOT NULL AND NOT mail_opted_out;
""")
http = requests.Session()
http.headers["X-Purpose"] = "Newsletter"  # Members see this in their access log.


def sign_in():
    client = (os.environ["CLIENT_ID"], os.environ["CLIENT_SECRET"])
    grant = {"grant_type": "client_credentials"}
    response = requests.post(os.environ["TOKEN_URL"], grant, auth=client, timeout=30)
    response.raise_for_status()
    http.headers["Authorization"] = f"Bearer {response.json()['access_token']}"


def get(path, **query):
    url = os.environ["MEMBERSHIP_URL"] + path
    response = http.get(url, params=query, timeout=30)
    if response.status_code == requests.codes.unauthorized:  # The token has expired.
        sign_in()
        response = http.get(url, params=query, timeout=30)
    response.raise_for_status()
    return response.json()


def fetch_member(member_id):
    try:
        return get(f"/members/{member_id}")
    except requests.HTTPError as error:
        if error.response.status_code != requests.codes.not_found:
            raise
        return {"id": member_id, "status": "erased"}


def keep(member):
    if member["status"] == "member":
        details = [member["personal"][name] for name in DETAILS]
        row = [member["id"], member["unit"], member["mail_opted_out"], *details]
        db.execute(f"REPLACE INTO member VALUES ({', '.join('?' * len(row))})", row)
    else:  # The person has left, was erased, or was merged into another member.
        db.execute("DELETE FROM member WHERE id = ?", [member["id"]])


def copy_register():
    # Note the feed's end first, so that changes made during the reading are fetched afterwards.
    feed = get("/events", limit=1)
    with db:
        db.execute("DELETE FROM member")
        cursor = None
        while True:
            page = get("/members", status="member", limit=PAGE_SIZE, cursor=cursor)
            for member in page["items"]:
                keep(member)
            if not (cursor := page["next"]):
                break
        db.execute("REPLACE INTO feed VALUES (1, :head, :epoch)", feed)
    print("Copied the whole register.", flush=True)


def has_gone_back(position, epoch):
    """Return whether a restore or a failover has undone changes that are already copied."""
    page = get("/events", after=position, epoch=epoch, limit=1)
    return page["next"] - len(page["items"]) < position


def follow_changes(position, epoch):
    page = get("/events", after=position, epoch=epoch, names="member_changed", limit=PAGE_SIZE)
    if page["epoch"] != epoch and has_gone_back(position, epoch):
        copy_register()
        return
    member_ids = {event["data"]["member_id"] for event in page["items"]}
    members = [fetch_member(member_id) for member_id in member_ids]
    with db:  # The rows and the position are one commit, so the program can be killed at any time.
        for member in members:
            keep(member)
        db.execute("REPLACE INTO feed VALUES (1, :next, :epoch)", page)
    if not page["has_more"]:
        time.sleep(POLL_SECONDS)


while True:
    try:
        if place := db.execute("SELECT position, epoch FROM feed").fetchone():
            follow_changes(*place)
        else:
            copy_register()
    except requests.RequestException as error:
        print(f"Trying again after {error!r}", file=sys.stderr)
        time.sleep(POLL_SECONDS)
