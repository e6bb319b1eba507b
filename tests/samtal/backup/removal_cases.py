"""An example of each operation that a restore repeats.

A case is a generator with three parts: what exists when the backup is taken, what is taken away
afterwards, and what must hold after the restore. All cases share one backup and one restore.
"""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.change_log import Action, on_behalf_of, recording
from infra.domain.organisation.units import load_tree
from infra.domain.takedowns import REMOVED
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.security.link_tokens import digest
from services.access.links.canvasses import CanvassLink
from services.access.links.device_list import revoke_device, revoke_link
from services.access.links.phones import DeviceSession, close_session, join_link
from services.campaign.activities.leader_offers import LeaderOffer
from services.campaign.activities.models import Activity
from services.campaign.activities.series import take_down_series
from services.campaign.annual_plans.calendars.tokens import CalendarToken, create_token
from services.campaign.annual_plans.templates.models import Template, TemplateReview
from services.campaign.annual_plans.templates.use_cases import get_version, take_down
from services.campaign.consultations.models import Consultation
from services.campaign.hosting.offers import HostOffer
from services.campaign.proposals.models import Proposal
from services.campaign.proposals.takedown import take_down_consultation
from services.mail.mailings.use_cases import take_down_message
from services.mail.messages.models import Message
from services.mail.sending.stopping import stop_message
from services.membership.joining.petitions.models import Petition
from services.membership.joining.petitions.use_cases import take_down_petition
from services.membership.joining.prospects.asks import record_ask
from services.membership.joining.prospects.models import WITHDRAWN, InterestSubmission, Prospect
from services.membership.joining.prospects.submissions import withdraw_interest
from services.membership.joining.prospects.use_cases import register_prospect
from services.membership.joining.public_pages import PageSettings, PageSettingsRequest, set_page
from services.membership.member_details.contact_flags import OptOut, record_opt_outs
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import BlindIndex, Vault
from services.membership.organisation.contact_addresses import ContactAddress, set_contact_address
from services.membership.organisation.units import lock_tree
from services.membership.privacy.erasure import erase_member
from services.membership.register.address_models import MembershipNotice, SignInChange
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.merging.merge_undo import void_merge
from services.membership.register.merging.merges import merge_members
from services.membership.register.moves import TransferRequest, transfer_member
from services.membership.register.new_memberships import join
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from services.membership.register.unions.union_contacts import UnionConsent, set_union_consent
from services.membership.register.updates import update_member
from services.membership.roles.corrections import void_role
from services.membership.roles.endings import end_role
from services.membership.roles.held_roles import start_role
from services.membership.roles.models import HeldRole
from services.membership.roles.nominees import Nomination
from services.membership.roles.willingness import TaskConsent, WillingnessRequest, set_consent
from services.membership.welcome.contacts import Visibility, get_visibility, set_visibility
from services.membership.welcome.mentorships import Mentorship, end_mentorship, start_mentorship
from tests.campaign.factories.activities import make_activity
from tests.campaign.factories.annual_plan import make_template
from tests.campaign.factories.consultations import make_consultation, make_statements
from tests.campaign.factories.proposals import propose_at_door
from tests.mail.factories import stored_message
from tests.membership.factories.held_roles import mentorship_request, role_request
from tests.membership.factories.members import join_request
from tests.membership.factories.officers import acting_as
from tests.membership.factories.prospects import ask_request, prospect_request
from tests.samtal.backup.installation import BRANCH, CIPHER

VAULT = Vault(CIPHER, BlindIndex(b"a key for tests"), single_sign_on_field="member_number")

Open = Callable[[str], AbstractContextManager[Session]]
"""Opens a transaction in a service's database."""

Case = Callable[[Open], Iterator[None]]

CASES: dict[Case, list[str]] = {}
"""The operations for which each case stands."""


def repeats(operations: str) -> Callable[[Case], Case]:
    def register(case: Case) -> Case:
        CASES[case] = operations.split()
        return case

    return register


def add_member(session: Session, **changes: Any) -> UUID:
    return join(session, lock_tree(session), join_request(**changes), VAULT).value.id


def add_role(session: Session, role: str = "registrar", **changes: Any) -> HeldRole:
    request = role_request(add_member(session), role=role, **changes)
    start_role(session, lock_tree(session), request)
    return session.get_one(HeldRole, request.id)


def leave(session: Session, member_id: UUID, reason: str = "exclusion") -> None:
    request = DepartureRequest(left_on=clock.today(), reason=reason)
    end_membership(session, session.get_one(Member, member_id), request)


def move(session: Session, member_id: UUID) -> None:
    request = TransferRequest(unit="0180", on=clock.today())
    transfer_member(session, lock_tree(session), session.get_one(Member, member_id), request)


def edit(session: Session, member_id: UUID, cause: Any = "edit", **changes: Any) -> None:
    update_member(session, session.get_one(Member, member_id), MemberPatch(**changes), VAULT, cause)


def details(session: Session, member_id: UUID) -> dict[str, Any]:
    return dict(VAULT.decrypt(session.get_one(Member, member_id).personal))


def count_events(session: Session, name: str, record_id: UUID) -> int:
    query = select(OutboxRow.id).where(
        OutboxRow.name.contains(name), OutboxRow.body.contains(str(record_id))
    )
    return len(session.scalars(query).all())


@repeats("end_role void_role replace_holder record_board end_my_task")
def ended_and_voided_roles(open_: Open) -> Iterator[None]:
    with open_("membership") as session:
        ended, voided, kept = (add_role(session).id for _ in range(3))
    yield
    with open_("membership") as session:
        end_role(session, session.get_one(HeldRole, ended), clock.today())
        void_role(session, session.get_one(HeldRole, voided))
    yield
    with open_("membership") as session:
        assert session.get_one(HeldRole, ended).ended_on == clock.today()
        assert count_events(session, "role_ended", ended) == 1
        assert session.get_one(HeldRole, voided).voided
        assert session.get_one(HeldRole, kept).ended_on is None


@repeats("leave leave_party end_memberships end_lapses")
def expelled_member_and_their_duplicate(open_: Open) -> Iterator[None]:
    with open_("membership") as session:
        role = add_role(session)
        role_id, member_id, duplicate_id = role.id, role.member_id, add_member(session)
    yield
    with open_("membership") as session:
        merge_members(session, VAULT, duplicate_id, member_id, lambda _: None)
        leave(session, member_id)
    yield
    with open_("membership") as session:
        assert session.get_one(Member, member_id).reason == "exclusion"
        assert session.get_one(Member, duplicate_id).reason == "exclusion"
        assert session.get_one(HeldRole, role_id).departure_or_merge_on == clock.today()
        assert count_events(session, "member_left", member_id) == 1
        assert session.scalars(select(MembershipNotice).filter_by(member_id=member_id)).all() == []


@repeats("")
def role_that_became_the_first(open_: Open) -> Iterator[None]:
    """Voiding the first role raises the revision of the second."""
    with open_("membership") as session:
        first = add_role(session)
        first_id, second = first.id, role_request(first.member_id, role="treasurer")
        start_role(session, lock_tree(session), second)
    yield
    with open_("membership") as session:
        void_role(session, session.get_one(HeldRole, first_id))
        end_role(session, session.get_one(HeldRole, second.id), clock.today())
    yield
    with open_("membership") as session:
        assert session.get_one(HeldRole, second.id).ended_on == clock.today()


@repeats("void_merge")
def people_who_were_merged_by_mistake(open_: Open) -> Iterator[None]:
    with open_("membership") as session:
        anna, bo, twin, expelled = (add_member(session) for _ in range(4))
        role = add_role(session)
        role_id, dismissed = role.id, role.member_id
        for duplicate_id in (twin, bo, expelled, dismissed):
            merge_members(session, VAULT, duplicate_id, anna, lambda _: None)
    yield
    with open_("membership") as session:
        for duplicate_id in (dismissed, expelled, bo):
            void_merge(session, lock_tree(session), VAULT, duplicate_id, lambda _: None)
        end_role(session, session.get_one(HeldRole, role_id), clock.today())
        leave(session, expelled)
        leave(session, anna)
        erase_member(session, VAULT, session.get_one(Member, anna), allow_all_units)
    yield
    with open_("membership") as session:
        assert session.get_one(Member, anna).status == "erased"
        assert session.get_one(Member, twin).merged_into == anna
        assert session.get_one(Member, bo).status == "member"
        assert details(session, bo)["name"]
        assert session.get_one(Member, expelled).reason == "exclusion"
        assert session.get_one(HeldRole, role_id).ended_on == clock.today()


@repeats("")
def departure_before_a_rejoin(open_: Open) -> Iterator[None]:
    """The departure stands if an import brought the person back, but not if an officer did."""
    with open_("membership") as session:
        by_import, by_officer = (add_member(session) for _ in range(2))
    yield
    departure = DepartureRequest(left_on=clock.today() - timedelta(days=1), reason="own_request")
    for member_id, operation in ((by_import, "apply_import"), (by_officer, "rejoin")):
        with open_("membership") as session, on_behalf_of(session, "leave", None):
            end_membership(session, session.get_one(Member, member_id), departure)
        with open_("membership") as session, on_behalf_of(session, operation, None):
            request = RejoinRequest(joined_on=clock.today(), unit=BRANCH, source="digital")
            rejoin_member(session, lock_tree(session), session.get_one(Member, member_id), request)
    yield
    with open_("membership") as session:
        assert session.get_one(Member, by_import).left_on == departure.left_on
        assert session.get_one(Member, by_officer).status == "member"


@repeats("transfer_member")
def role_left_behind_in_a_transfer(open_: Open) -> Iterator[None]:
    with open_("membership") as session:
        role = add_role(session)
        role_id, member_id = role.id, role.member_id
    yield
    with open_("membership") as session, on_behalf_of(session, "transfer_member", None):
        move(session, member_id)
    yield
    with open_("membership") as session:
        assert session.get_one(HeldRole, role_id).ended_on == clock.today()


@repeats("")
def import_is_undone(open_: Open) -> Iterator[None]:
    with open_("membership") as session:
        ended, moved = (add_role(session).member_id for _ in range(2))
        changed = add_member(session, email="right@example.se", member_number="4001")
        office = add_role(session, "elected_office", title="Kassör", sphere="party")
        office_id, treasurer = office.id, office.member_id
    yield
    with open_("membership") as session, on_behalf_of(session, "apply_import", None):
        leave(session, ended, "unpaid")
        move(session, moved)
        edit(session, changed, "import", email="wrong@example.se", member_number="4002")
        start_role(session, lock_tree(session), role_request(treasurer, role="treasurer"))
        assert session.get_one(HeldRole, office_id).ended_on is not None
    yield
    with open_("membership") as session:
        assert session.get_one(Member, ended).status == "member"
        ends = select(HeldRole.ended_on).where(HeldRole.member_id.in_([ended, moved, treasurer]))
        assert session.scalars(ends).all() == [None, None, None]
        assert details(session, changed)["email"] == "right@example.se"
        assert details(session, changed)["member_number"] == "4001"


@repeats("end_mentorship")
def ended_mentorship(open_: Open) -> Iterator[None]:
    with open_("membership") as session:
        request = mentorship_request(add_role(session, "mentor").member_id, add_member(session))
        start_mentorship(session, lock_tree(session), request)
    yield
    with open_("membership") as session:
        end_mentorship(session, session.get_one(Mentorship, request.id), clock.today())
    yield
    with open_("membership") as session:
        assert session.get_one(Mentorship, request.id).ended_on == clock.today()


@repeats("change_member confirm_new_address")
def changed_address_but_not_a_later_import(open_: Open) -> Iterator[None]:
    registrar = uuid4()
    with open_("membership") as session:
        member_id = add_member(session, email="stolen@example.se", member_number="5001")
    yield
    action = Action("change_member", str(registrar), "SE", is_person=True, record=str(member_id))
    with acting_as(registrar, "SE", "registrar"), recording(action), open_("membership") as session:
        edit(session, member_id, email="safe@example.se", member_number="5002")
    with open_("membership") as session:
        edit(session, member_id, "import", email="wrong2@example.se")
    yield
    with open_("membership") as session:
        assert details(session, member_id)["email"] == "safe@example.se"
        assert details(session, member_id)["member_number"] == "5002"
        authors = select(SignInChange.who).filter_by(member_id=member_id, cause="edit")
        assert session.scalars(authors).all() == [str(registrar)]
        assert count_events(session, "address_changed", member_id) == 2


@repeats("")
def changed_number_that_an_import_replaced(open_: Open) -> Iterator[None]:
    registrar = uuid4()
    with open_("membership") as session:
        member_id = add_member(session, member_number="6001")
    yield
    action = Action("change_member", str(registrar), "SE", is_person=True, record=str(member_id))
    with acting_as(registrar, "SE", "registrar"), recording(action), open_("membership") as session:
        edit(session, member_id, member_number="6002")
    with open_("membership") as session:
        edit(session, member_id, "import", member_number="6003")
    yield
    with open_("membership") as session:
        assert details(session, member_id)["member_number"] is None


@repeats("")
def duplicate_that_the_restore_brings_back(open_: Open) -> Iterator[None]:
    """What was taken away from the merged member is taken from the duplicate too."""
    with open_("membership") as session:
        member_id, duplicate_id = (
            add_member(session, name=name, email="lost@example.se") for name in ("Eva Ek", "E Ek")
        )
        union = {"organisation": "Kommunal", "official": False, "consent_at": str(clock.now())}
        personal: Any = details(session, duplicate_id) | {"union": union}
        session.get_one(Member, duplicate_id).personal = VAULT.encrypt(personal)
    yield
    with open_("membership") as session:
        merge_members(session, VAULT, duplicate_id, member_id, lambda _: None)
    with open_("membership") as session:
        edit(session, member_id, email="eva@example.se", union=None)
        record_opt_outs(session, [(member_id, "calls")], clock.now())
    yield
    with open_("membership") as session:
        assert details(session, member_id)["email"] == "eva@example.se"
        assert details(session, duplicate_id)["email"] is None
        assert details(session, duplicate_id)["union"] is None
        assert session.get(OptOut, (duplicate_id, "calls")) is not None


@repeats("set_contact_address set_public_page")
def units_public_details(open_: Open) -> Iterator[None]:
    with open_("membership") as session:
        set_contact_address(session, load_tree(session), VAULT, BRANCH, "petra@example.se")
        set_page(session, load_tree(session), BRANCH, PageSettingsRequest(shows_members=True))
    yield
    with open_("membership") as session:
        set_contact_address(session, load_tree(session), VAULT, BRANCH, None)
        set_page(session, load_tree(session), BRANCH, PageSettingsRequest(shows_members=False))
    yield
    with open_("membership") as session:
        assert session.get(ContactAddress, BRANCH) is None
        assert not session.get_one(PageSettings, BRANCH).shows_members


@repeats(
    "set_union_contact set_my_union_contact set_willingness set_my_willingness set_my_visibility "
    "change_me"
)
def members_consents(open_: Open) -> Iterator[None]:
    with open_("membership") as session:
        member_id = add_member(session)
        member = session.get_one(Member, member_id)
        union = {"organisation": "Kommunal", "official": False, "consent_at": str(clock.now())}
        member.personal = VAULT.encrypt(details(session, member_id) | {"union": union})  # type: ignore[arg-type]
        set_union_consent(session, member, agreed=True)
        willing = WillingnessRequest(tasks=True, offices=True, consent_at=clock.now())
        set_consent(session, member, willing)
        shown = Visibility(shows_name=True, shows_phone=True, shows_email=False)
        set_visibility(session, member, shown)
    yield
    with open_("membership") as session:
        member = session.get_one(Member, member_id)
        edit(session, member_id, union=None)
        set_union_consent(session, member, agreed=False)
        unwilling = WillingnessRequest(tasks=True, offices=False, consent_at=clock.now())
        set_consent(session, member, unwilling)
        shown = Visibility(shows_name=False, shows_phone=False, shows_email=True)
        set_visibility(session, member, shown)
    yield
    with open_("membership") as session:
        assert details(session, member_id)["union"] is None
        assert session.get(UnionConsent, member_id) is None
        assert session.get_one(TaskConsent, member_id).tasks
        assert not session.get_one(TaskConsent, member_id).offices
        hidden = Visibility(shows_name=False, shows_phone=False, shows_email=False)
        assert get_visibility(session, member_id) == hidden


@repeats("withdraw_interest discard_interest record_prospect_ask")
def prospects_who_said_no(open_: Open) -> Iterator[None]:
    with open_("membership") as session:
        withdrawn, declined = (
            register_prospect(session, lock_tree(session), request, VAULT).value.id
            for request in (prospect_request(name="Ida Ek"), prospect_request(name="Bo Al"))
        )
        form = {"digest": digest("token"), "person_index": b"", "sent_at": clock.now()}
        session.add(InterestSubmission(prospect_id=withdrawn, wish="join", **form))
    yield
    with open_("membership") as session:
        withdraw_interest(session, VAULT, "token")
        refusal = ask_request(clock.today(), answer="declined")
        record_ask(session, session.get_one(Prospect, declined), refusal)
    yield
    with open_("membership") as session:
        assert session.get_one(Prospect, withdrawn).status == WITHDRAWN
        assert count_events(session, "prospect_withdrawn", withdrawn) == 1
        assert session.get_one(Prospect, declined).status == "declined"


@repeats("discard_nominee")
def deleted_nomination(open_: Open) -> Iterator[None]:
    values: dict[str, Any] = {"id": uuid4(), "unit": BRANCH, "made_on": clock.today()}
    values |= dict.fromkeys(("content", "digest", "first_name_index", "last_name_index"), b"")
    with open_("membership") as session:
        session.add(Nomination(nominator_id=add_member(session), **values))
    yield
    with open_("membership") as session:
        session.delete(session.get_one(Nomination, values["id"]))
    yield
    with open_("membership") as session:
        assert session.get(Nomination, values["id"]) is None


@repeats("take_down_petition delete_petition_update")
def petitions(open_: Open) -> Iterator[None]:
    whole, partly = uuid4(), uuid4()
    values: dict[str, Any] = {"unit": BRANCH, "title": "Slander", "text": "More", "recipient": "X"}
    values |= {"opened_on": clock.today(), "last_day": clock.today() + timedelta(days=9)}
    values |= {"revision": 0, "online": 0, "paper": 0, "is_closed_early": False}
    updates = [{"id": name, "text": name} for name in ("kept", "taken down", "deleted")]
    with open_("membership") as session:
        session.add(Petition(id=whole, updates=[], **values))
        session.add(Petition(id=partly, updates=updates, **values))
    yield
    with open_("membership") as session:
        take_down_petition(session, session.get_one(Petition, whole), "all")
        petition = session.get_one(Petition, partly)
        take_down_petition(session, petition, "taken down")
        petition.updates = petition.updates[:2]
    yield
    with open_("membership") as session:
        assert session.get_one(Petition, whole).text == REMOVED
        assert session.get_one(Petition, whole).is_closed_early
        petition = session.get_one(Petition, partly)
        assert [update["text"] for update in petition.updates] == ["kept", REMOVED]
        assert petition.title == "Slander"


def next_week() -> dict[str, Any]:
    starts_at = clock.now() + timedelta(days=7)
    return {"starts_at": starts_at, "ends_at": starts_at + timedelta(hours=1)}


@repeats("take_down_activity")
def activity(open_: Open) -> Iterator[None]:
    with open_("campaign") as session:
        activity_id = make_activity(session, **next_week()).id
    yield
    with open_("campaign") as session:
        take_down_series(session, session.get_one(Activity, activity_id), [BRANCH])
    yield
    with open_("campaign") as session:
        assert session.get_one(Activity, activity_id).title == REMOVED
        assert count_events(session, "activity_cancelled", activity_id) == 1


@repeats("answer_leader_request set_own_offer withdraw_host_offer")
def leaders_consents(open_: Open) -> Iterator[None]:
    member_id, offer_id = uuid4(), uuid4()
    with open_("campaign") as session:
        led = make_activity(session, **next_week())
        led.leader_is_public = True
        activity_id = led.id
        session.add(LeaderOffer(member_id=member_id, topics=[]))
        offer = {"id": offer_id, "member_id": member_id, "template_id": uuid4(), **next_week()}
        session.add(HostOffer(unit=BRANCH, leader_is_public=True, expires_at=clock.now(), **offer))
    yield
    with open_("campaign") as session:
        session.get_one(Activity, activity_id).leader_is_public = False
        session.delete(session.get_one(LeaderOffer, member_id))
        session.delete(session.get_one(HostOffer, offer_id))
    yield
    with open_("campaign") as session:
        assert not session.get_one(Activity, activity_id).leader_is_public
        assert session.get(LeaderOffer, member_id) is None
        assert session.get(HostOffer, offer_id) is None


@repeats("take_down_template unshare_template")
def templates(open_: Open) -> Iterator[None]:
    with open_("campaign") as session:
        whole, reviewed = (make_template(session, title=title).id for title in ("One", "Two"))
        review = {"grade": 1, "tried_on": clock.today(), "reviewed_at": clock.now()}
        session.add(TemplateReview(template_id=reviewed, version=1, unit="SE", text="X", **review))
        session.get_one(Template, reviewed).share()
    yield
    with open_("campaign") as session:
        take_down(session, session.get_one(Template, whole), "all")
        take_down(session, session.get_one(Template, reviewed), "reviews")
        session.get_one(Template, reviewed).unshare()
    yield
    with open_("campaign") as session:
        assert get_version(session, whole, 1).title == REMOVED
        assert get_version(session, reviewed, 1).title == "Two"
        assert session.get_one(TemplateReview, (reviewed, 1, "SE")).text == REMOVED
        assert session.get_one(Template, reviewed).shared_at is None


@repeats("take_down_consultation")
def consultations(open_: Open) -> Iterator[None]:
    period: dict[str, Any] = {"opens_at": clock.now(), "closes_at": clock.now() + timedelta(days=9)}
    with open_("campaign") as session:
        whole = make_consultation(session, **period).id
        partly = make_statements(session, **period).id
    yield
    with open_("campaign") as session:
        tree = load_tree(session)
        take_down_consultation(session, tree, CIPHER, session.get_one(Consultation, whole), "all")
        consultation = session.get_one(Consultation, partly)
        part = str(consultation.statements[0].id)
        take_down_consultation(session, tree, CIPHER, consultation, part)
    yield
    with open_("campaign") as session:
        assert set(session.get_one(Consultation, whole).options) == {REMOVED}
        assert session.get_one(Consultation, whole).status == "closed"
        consultation = session.get_one(Consultation, partly)
        texts = [statement.text for statement in consultation.statements]
        assert texts[:2] == [REMOVED, "Påstående 1"]
        assert consultation.status == "open"


@repeats("delete_proposals delete_own_proposal")
def proposals(open_: Open) -> Iterator[None]:
    with open_("campaign") as session:
        deleted, taken_down, kept = (propose_at_door(session, text) for text in "ABC")
    yield
    with open_("campaign") as session:
        session.delete(session.get_one(Proposal, deleted))
        session.get_one(Proposal, taken_down).text = REMOVED
    yield
    with open_("campaign") as session:
        assert session.get(Proposal, deleted) is None
        assert session.get_one(Proposal, taken_down).text == REMOVED
        assert session.get_one(Proposal, kept).text == "C"


@repeats("revoke_calendar_token")
def calendars(open_: Open) -> Iterator[None]:
    revoked, kept = uuid4(), uuid4()
    with open_("campaign") as session:
        for token_id in (revoked, kept):
            create_token(session, load_tree(session), BRANCH, token_id)
    yield
    with open_("campaign") as session:
        session.get_one(CalendarToken, revoked).revoke()
    yield
    with open_("campaign") as session:
        assert session.get_one(CalendarToken, revoked).revoked_at is not None
        assert session.get_one(CalendarToken, kept).revoked_at is None


@repeats("take_down_message stop_message")
def mailings(open_: Open) -> Iterator[None]:
    later = clock.now() + timedelta(days=3)
    with open_("mail") as session:
        taken_down = stored_message(session, subject="Slander", text="More").id
        stopped = stored_message(session, is_prepared=False, send_at=later, due_at=later).id
    yield
    with open_("mail") as session:
        take_down_message(session, session.get_one(Message, taken_down))
        stop_message(session, session.get_one(Message, stopped))
    yield
    with open_("mail") as session:
        assert session.get_one(Message, taken_down).text is None
        assert session.get_one(Message, stopped).stopped_at is not None


def add_link(session: Session) -> CanvassLink:
    times = {"created_at": clock.now(), "until": clock.now() + timedelta(days=1)}
    link = CanvassLink(id=uuid4(), digest=uuid4().bytes, unit=BRANCH, devices=9, opened=0, **times)
    session.add(link)
    return link


@repeats("revoke_session close_phone_session revoke_canvass_link")
def phones_and_links(open_: Open) -> Iterator[None]:
    lost, signed_out = uuid4(), uuid4()
    with open_("access") as session:
        link, ended_link = add_link(session), add_link(session)
        link_id, ended_id = link.id, ended_link.id
        ended_link.until = clock.now()  # Its phones may still send reports.
        join_link(session, link, lost)
        _, cookie = join_link(session, link, signed_out)
    yield
    with open_("access") as session:
        link = session.get_one(CanvassLink, link_id)
        revoke_device(session, session.get_one(DeviceSession, (lost, link_id)), link)
        close_session(session, cookie)
        revoke_link(session, session.get_one(CanvassLink, ended_id))
    yield
    with open_("access") as session:
        assert session.get_one(DeviceSession, (lost, link_id)).revoked_at is not None
        assert session.get_one(CanvassLink, link_id).state == "used"
        assert session.get_one(DeviceSession, (signed_out, link_id)).revoked_at is None
        assert session.get_one(DeviceSession, (signed_out, link_id)).digest != digest(cookie)
        assert session.get_one(CanvassLink, ended_id).state == "revoked"
