"""Makes a system publish each type of event."""

from contextlib import closing
from datetime import timedelta
from uuid import UUID, uuid4

from infra.domain.cell_suppression import MIN_PANEL_ANSWERS
from infra.localisation import clock
from infra.security import context
from services.mail.messages.bounces import record_bounce
from services.mail.messages.course_offers import record_offer
from services.mail.sending.unsubscribe_links import unsubscribe
from tests.access.client import Member
from tests.contract.seeded_data import SeededData
from tests.contract.seeded_data.petitions import closed_petition
from tests.contract.seeded_data.values import TOMORROW, Body
from tests.mail.factories import stored_delivery, stored_message, stored_token
from tests.membership.factories.mail import flag_address
from tests.support.answer_links import database_of
from tests.support.panel import answered_wave


def drive(seeded: SeededData) -> None:
    """Run each action that publishes an event."""
    api = seeded.api
    member = seeded.membership.member()
    report = seeded.campaign.conversation()
    wave_id = answered_wave(
        api.system, seeded.branch, MIN_PANEL_ANSWERS, participated=True, rewarding=4
    )
    # A background job closes this consultation a few seconds later.
    seeded.campaign.consultation(closes_at=clock.rfc3339(clock.now() + timedelta(seconds=1)))
    held_role = seeded.membership.held_role()
    mentorship = seeded.membership.mentorship()
    newcomer = seeded.membership.member()
    api.system.settle()
    offer = seeded.training.offer(member_id=newcomer)
    for name, path in (
        ("membership PATCH /joining/rule", {}),
        ("membership PATCH /units/{code}", {"code": seeded.membership.unit()}),
        ("membership POST /units/{code}/merge", {"code": seeded.membership.unit()}),
        (
            "membership POST /petitions/{petition_id}/outcome",
            {"petition_id": closed_petition(seeded)},
        ),
        ("membership POST /members/{member_id}/transfer", {"member_id": member}),
        ("membership POST /members/{member_id}/leave", {"member_id": member}),
        ("membership POST /members/{member_id}/merge", {"member_id": member}),
        (
            "membership POST /prospects/{prospect_id}/erase",
            {"prospect_id": seeded.membership.prospect()},
        ),
        (
            "membership POST /members/{member_id}/erase",
            {"member_id": seeded.membership.former_member()},
        ),
        (
            "membership POST /members/{member_id}/leave/void",
            {"member_id": seeded.membership.former_mentee()},
        ),
        (
            "membership POST /members/{member_id}/merge/void",
            {"member_id": seeded.membership.merged_member()},
        ),
        (
            "membership POST /prospects/{prospect_id}/asks",
            {"prospect_id": seeded.membership.prospect()},
        ),
        ("membership POST /me/address", {}),
        ("membership POST /asks/{ask_id}/void", {}),
        ("membership POST /interest/confirm", {}),
        ("membership POST /interest/withdraw", {}),
        ("membership POST /applications/{application_id}/decline", {}),
        ("mail PATCH /preferences", {}),
        ("access POST /connections", {}),
        ("access POST /connections/{name}/secret", {}),
        ("access POST /invitations", {}),
        ("membership POST /prospects/discard", {}),
        ("membership POST /roles/{role_id}/end", {"role_id": held_role}),
        ("membership POST /roles/{role_id}/void", {"role_id": held_role}),
        ("membership POST /mentorships/{mentorship_id}/end", {"mentorship_id": mentorship}),
        ("membership POST /panel/waves/{wave_id}/close", {"wave_id": wave_id}),
        (
            "membership POST /units/{code}/commitments/{commitment}",
            {"code": seeded.membership.new_branch(), "commitment": "organise.delegate_roles"},
        ),
        ("membership POST /members/{member_id}/opt-out", {"member_id": seeded.membership.member()}),
        ("campaign POST /counter-reports/{report_id}/void", {}),
        ("campaign POST /topics", {}),
        ("campaign POST /conversations/{conversation_id}/void", {"conversation_id": report}),
        (
            "campaign POST /activities/{activity_id}/attendance",
            {"activity_id": seeded.campaign.activity()},
        ),
        (
            "campaign POST /activities/{activity_id}/attendance/void",
            {"activity_id": seeded.campaign.held_activity()},
        ),
        (
            "campaign POST /activities/{activity_id}/cancel",
            {"activity_id": seeded.campaign.activity()},
        ),
        (
            "membership POST /members/{member_id}/confirm",
            {"member_id": seeded.membership.unconfirmed_member()},
        ),
        ("campaign POST /consultations/{consultation_id}/board-answer", {}),
        (
            "campaign POST /consultations/{consultation_id}/withdraw",
            {"consultation_id": seeded.campaign.consultation()},
        ),
        (
            "campaign POST /conferences/{activity_id}/attendance",
            {"activity_id": seeded.campaign.conference_id},
        ),
        ("campaign POST /areas/{area_id}/release", {"area_id": seeded.campaign.assigned_area()}),
        ("training POST /offers", {}),
        (
            "training POST /sessions/{session_id}/completions",
            {"session_id": seeded.training.session_id},
        ),
        (
            "training POST /completions/{completion_id}/void",
            {"completion_id": seeded.training.completion()},
        ),
    ):
        op = api.operation(name)
        assert api.send(op, path or seeded.path_values(op), seeded.body(op)).ok, name
    export = api.operation("membership GET /member-list.xlsx")
    assert api.send(export, query=seeded.query(export)).ok
    seeded.training.write("POST", "/offers/withdraw", {"offer_ids": [offer]})
    seeded.campaign.voided_visit()
    seeded.membership.link_prospect()
    seeded.campaign.led_activity()
    seeded.campaign.hosted_activity()
    declined = f"/host-offers/{seeded.campaign.host_offer()}/answer"
    seeded.campaign.write("POST", declined, {"answer": "declined"})
    answer = {"ids": [seeded.campaign.own_proposal()], "text": "Ja."}
    seeded.campaign.write("POST", "/proposals/answer", answer)
    drive_welcome(seeded)
    drive_seats(seeded)
    drive_bounce(seeded)
    api.system.settle()


def drive_welcome(seeded: SeededData) -> None:
    """Call a member on the day of joining, and void the call. Also void one that confirms."""
    send = seeded.api.system.call
    today = str(clock.today())
    members = seeded.membership
    for member_id in (members.member(joined_on=today), members.unconfirmed_member()):
        path = f"/members/{member_id}/call-notes"
        call = {"id": str(uuid4()), "called_on": today, "answer": "reached"}
        assert send("POST", "membership", path, {"call": call}).ok
        assert send("POST", "membership", f"{path}/void", {"call_id": call["id"]}).ok


def drive_bounce(seeded: SeededData) -> None:
    """Store a welcome that offered a course and bounced. This system has no mail server."""
    member_id = UUID(seeded.membership.known_member())
    with (
        closing(database_of(seeded.api.system.running["mail"], "mail")) as database,
        context.use_context(context.from_request("mail", None, None)),
        database.transaction() as session,
    ):
        delivery = stored_delivery(session, stored_message(session, "welcome"), member_id)
        record_offer(session, delivery, UUID(seeded.training.session_id))
        for days in (2, 4):
            earlier = {"sent_at": clock.now() - timedelta(days), "address_id": delivery.address_id}
            stored_delivery(session, stored_message(session), member_id, state="bounced", **earlier)
        record_bounce(session, delivery, "no_such_address")
        to_prospects = stored_message(session, audience={"member_list": "prospects"})
        unsubscribe(session, stored_token(session, uuid4(), to_prospects))
    member = Member(seeded.api.system)
    flag_address(seeded.api.system, member.member_id)
    assert member.use_code().ok


def drive_seats(seeded: SeededData) -> None:
    """Free the only seat of an activity and of a course session, then move both and cancel one."""

    def send(service: str, path: str, body: Body, method: str = "POST") -> str:
        answer = seeded.api.system.call(method, service, path, body)
        assert answer.ok, answer.text
        return f"{path}/{answer.json().get('id')}"

    members = [seeded.membership.known_member(), seeded.membership.known_member()]
    activity = f"/activities/{seeded.campaign.activity()}"
    send("campaign", activity, {"capacity": 1, "place": "Biblioteket"}, "PATCH")
    signups = [
        send("campaign", f"{activity}/signups", {"member_id": member_id}) for member_id in members
    ]
    send("campaign", f"{signups[0]}/cancel", {})
    course_session = f"/sessions/{seeded.training.session()}"
    send("training", course_session, {"capacity": 1, "ends_at": f"{TOMORROW}T19:00:00Z"}, "PATCH")
    send("training", f"{course_session}/enrolments", {"member_ids": members})
    send("training", course_session, {"capacity": 2}, "PATCH")
    send("training", f"{course_session}/enrolments/{members[0]}/withdraw", {})
    send("training", f"{course_session}/cancel", {"reason": "weather"})
