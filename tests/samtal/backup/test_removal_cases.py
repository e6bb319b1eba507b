"""A restore repeats every operation that takes something away for safety."""

import re
from collections.abc import Iterator
from functools import partial
from typing import NamedTuple
from unittest.mock import patch

import pytest

from infra.config import SERVICES
from infra.transport.http.openapi import list_routes
from samtal.backup import restore
from samtal.installation.run import service_class
from tests.campaign.factories.organisation import add_sample_units
from tests.membership.factories.members import apply_units
from tests.samtal.backup.installation import empty_installation, transaction
from tests.samtal.backup.removal_cases import CASES, Case

pytestmark = pytest.mark.slow

TAKES_NOTHING = re.compile(
    r"(add|accept|begin|count|create|evaluate|find|get|issue|join|log|open|plan|preview|read|register"
    r"|report|request|search|send|sign_in|sign_up|start|submit|upload|verify)(_.*)?"
)
"""The names of operations that only read or add."""

REPEATED_IN_OTHER_TESTS = """
    erase_member erase_prospect pseudonymise_member remove_signature withdraw_signature
    record_member_opt_out unsubscribe update_preferences update_my_preferences
    set_petition_picture delete_petition_picture set_unit_picture delete_unit_picture
    set_activity_picture delete_activity_picture
    remove_own_passkey invite_again invite_first_chair end_canvass
    change_connection replace_connection_secret revoke_connection
    change_webhook rotate_webhook_secret remove_webhook
"""

NOT_REPEATED = {
    "a restore ends all sessions": "sign_out end_own_session",
    "a restore is how a wrong import is undone": """
        apply_import cancel_import remember_column_mapping import_areas void_area_import
    """,
    "only the roles and the access that it ends are repeated": """
        change_unit merge_unit merge_member withdraw_task
    """,
    "it gives something, or gives it back": """
        approve_application confirm_joining_form confirm_subscription confirm_signature
        confirm_guest_signup
        confirm_member rejoin reinstate void_departure void_departures undo_ended_lapses
        remove_member_bounce remove_prospect_bounce take_task nominate invite_to_wave
        restore_activity restore_completion reopen_area reopen_support_agreement
        share_template publish_annual_plan publish_board_answer publish_privacy_notice
        resend_message confirm_messages replay_webhook retry_webhook
    """,
    "it is ordinary work, whose loss lets nobody in and shows nothing that was taken down": """
        set_organisation
        set_joining_rule decline_application change_petition close_petition write_petition_outcome
        change_prospect void_prospect_ask set_harassment_text fulfil_commitment void_fulfilment
        end_support_agreement void_support_agreement close_wave answer_panel correct_membership
        set_fee set_fee_exemption dismiss_duplicate void_dismissal change_task match_nominee
        record_member_call void_member_call
        change_activity cancel_activity record_attendance void_attendance change_series
        cancel_series revert_series cancel_signup cancel_own_signup withdraw_guest_signup
        unpublish_annual_plan change_annual_plan_entry delete_annual_plan_entry
        adapt_annual_plan_entry attend_conference set_template_hosting review_template
        choose_campaign_areas change_area delete_area assign_area release_area hand_out_area
        take_back_areas replace_election_districts replace_election_results change_campaign
        end_campaign delete_campaign set_campaign_goal change_topics replace_guide change_draft
        reword_statement remove_statement withdraw_consultation extend_consultation
        close_consultation answer_consultation answer_own_consultation void_conversation
        correct_conversation void_own_conversation rename_workplace delete_workplace
        clear_up_after_phones void_device_reports offer_to_host answer_host_offer cancel_hosted
        answer_proposals pass_proposals include_proposals draft_from_proposals classify_proposals
        complete_course complete_courses void_completion void_completions replace_introduction
        set_my_introduction change_course change_session set_nobody_completed cancel_session enrol
        withdraw_enrolment enrol_self withdraw_self record_offer record_offers withdraw_offers
        withdraw_member_offers void_counter_report
        replace_mail_template reset_mail_template skip_step
        change_targets undo_target_change break_target_down set_target_parts set_target
        withdraw_target retry_dead_letters discard_dead_letters write_petition_update
    """,
}
"""The operations that are lost with everything else since the backup, by the reason."""


class Restore(NamedTuple):
    output: str
    checks: dict[Case, Iterator[None]]


@pytest.fixture(scope="module")
def restored(tmp_path_factory: pytest.TempPathFactory) -> Restore:
    folder = tmp_path_factory.mktemp("removals")
    samtal = empty_installation(folder / "var")
    samtal.env["SAMTAL_OIDC_MEMBER_FIELD"] = "member_number"
    with transaction(samtal, "membership") as session:
        apply_units(session)
    with transaction(samtal, "campaign") as session:
        add_sample_units(session)
    steps = {case: case(partial(transaction, samtal)) for case in CASES}
    for before_backup in steps.values():
        next(before_backup)
    samtal.samtal("backup", folder / "night")
    for after_backup in steps.values():
        next(after_backup)
    with patch.object(restore, "_catch_up"):
        return Restore(samtal.samtal("restore", "--replace", folder / "night"), steps)


@pytest.mark.parametrize("case", CASES)
def test_restore_gives_nothing_back(restored: Restore, case: Case) -> None:
    with pytest.raises(StopIteration):
        next(restored.checks[case])


def test_restore_says_what_it_repeated_and_what_it_left(restored: Restore) -> None:
    repeated, left = restored.output.split("Not repeated, because an import did it:\n")
    assert "  memberships ended: 4\n  roles ended: 6\n" in repeated
    assert "  merges of members undone: 3\n" in repeated
    assert "  phones revoked: 1\n  calendar links revoked: 1\n" in repeated
    assert left.startswith("  memberships ended: 1\n  roles ended: 2\n  members' e-mail")
    assert "missing" not in left
    assert "Refused" not in left


def test_every_operation_is_repeated_or_has_a_reason_not_to_be() -> None:
    """If a new operation takes something away for safety, give it a `Kind` and a case."""
    operations = {
        method.__name__
        for service in SERVICES
        for method, route in list_routes(service_class(service))
        if route.method != "GET"
    }
    listed = {operation for names in CASES.values() for operation in names}
    for names in (REPEATED_IN_OTHER_TESTS, *NOT_REPEATED.values()):
        listed.update(names.split())
    unlisted = [name for name in sorted(operations - listed) if not TAKES_NOTHING.fullmatch(name)]
    assert not unlisted, f"Say whether a restore repeats: {', '.join(unlisted)}"
    assert listed - operations == set()
