def test_report_counts_towards_the_goal(samtal, client):
    report = {"unit": "1280", "arena": "door", "held_on": "2026-05-01", "count": 3}
    client.post(f"{samtal.url}/campaign/conversations", json=report).raise_for_status()

    samtal.wait()

    goal = client.get(f"{samtal.url}/metrics/goals/conversations?unit=1280&year=2026").json()
    assert goal["value"] == 3
