"""Every route that changes something needs a passkey and is recorded, unless it is listed here."""

import inspect
import re
from typing import NamedTuple, get_args

import pytest

from infra.config import SERVICES
from infra.programme.tree import Tree
from infra.transport.http.entrypoint import HttpEntrypoint
from samtal.installation.command_log import Command
from samtal.installation.run import service_class
from services.membership.member_details.audit_log import Effect
from tests.support.process import PROJECT


class Guards(NamedTuple):
    """The options of `@http` that set a route's safeguards."""

    needs_recent_passkey: bool
    change_log_retention: str | None


STRICTEST = Guards(needs_recent_passkey=True, change_log_retention="long")
UNGUARDED = Guards(needs_recent_passkey=False, change_log_retention=None)
EXCEPTIONS: dict[Guards, str] = {
    Guards(needs_recent_passkey=True, change_log_retention="short"): (
        # The audit log has a lasting entry of its own.
        "change_connection create_connection end_lapses invite_again invite_first_chair "
        "record_board replace_connection_secret replace_holder revoke_connection undo_ended_lapses "
    ),
    Guards(needs_recent_passkey=False, change_log_retention="long"): (
        # The method asks for the passkey if it moves members or changes a departure.
        "change_unit correct_membership "
        # Ordinary work that is published, is hard to undo, or decides who may vote.
        "break_target_down change_petition change_targets close_consultation close_petition "
        "clear_up_after_phones "
        "close_wave create_petition decline_application delete_petition_picture "
        "delete_petition_update delete_proposals delete_unit_picture invite_to_wave "
        "join_batch open_consultation plan_consultation plan_wave publish_annual_plan "
        "publish_board_answer record_member_opt_out register_unit rejoin send_mailing "
        "draft_from_proposals extend_consultation send_fee_reminder "
        "set_petition_picture set_target set_target_parts set_unit_picture "
        "stop_message unpublish_annual_plan void_device_reports withdraw_consultation "
        "undo_target_change "
        "withdraw_target write_petition_outcome write_petition_update "
    ),
    Guards(needs_recent_passkey=False, change_log_retention="short"): (
        # The method audits the sensitive cases, and asks for the passkey where one is needed.
        "change_member confirm_member end_role merge_member start_role void_merge void_role "
        # Everyday work.
        "answer_host_offer set_template_hosting "
        "delete_annual_plan_entry restore_completion "
        "choose_campaign_areas end_canvass import_areas void_area_import "
        "report_session revert_series void_completions withdraw_offers "
        "adapt_annual_plan_entry add_annual_plan_entry add_statement add_task add_template "
        "add_template_version add_topics answer_proposals approve_application assign_area "
        "attend_conference begin_area_round cancel_activity cancel_import cancel_series "
        "cancel_session cancel_signup change_activity change_annual_plan_entry change_area "
        "change_campaign change_course change_draft change_prospect change_series change_session "
        "change_task complete_course complete_courses correct_conversation create_area "
        "create_calendar_token create_campaign create_canvass_link create_course create_import "
        "delete_activity_picture delete_area delete_campaign discard_interest dismiss_duplicate "
        "end_campaign end_mentorship end_support_agreement enrol evaluate_activity evaluate_role "
        "classify_proposals "
        "fulfil_commitment hand_out_area include_proposals join "
        "join_after_call join_proposals open_introductions "
        "pass_proposals plan_activity plan_annual_plan plan_next_annual_plan plan_series "
        "plan_session preview_import read_import record_attendance record_member_call "
        "record_offer record_offers record_prospect_ask register_prospect release_area "
        "remember_column_mapping remove_member_bounce remove_prospect_bounce remove_statement "
        "reopen_area reopen_support_agreement replace_election_districts replace_election_results "
        "resend_message restore_activity review_template revoke_calendar_token "
        "revoke_canvass_link revoke_session reword_statement send_invitation set_activity_picture "
        "set_campaign_goal set_fee share_template "
        "set_nobody_completed skip_step submit_application "
        "sign_up start_mentorship start_support_agreement take_back_areas unshare_template "
        "upload_import_part void_attendance void_completion void_conversation void_dismissal "
        "void_counter_report "
        "void_fulfilment void_member_call void_prospect_ask void_support_agreement "
        "withdraw_enrolment withdraw_member_offers withdraw_task "
    ),
    UNGUARDED: (
        # These change nothing.
        "count_audience preview_mail_template preview_text search_fees search_member_lists "
        "preview_clear_up search_member_numbers "
        "search_members search_names search_people_to_call send_test_event send_test_mailing "
        # This only brings a delivery's next attempt forward, and the webhook keeps its attempts.
        "retry_webhook "
        # An uploaded file lasts an hour. What is imported from it is recorded.
        "create_upload read_uploaded_table upload_file_part "
        # New reports of conversations and doors, and the monitor's periodic report.
        "log_conversation log_conversations log_phone_reports report_status "
        "log_counter_report log_counter_reports "
        # An entry would tie the officer or the member to union work, a nomination or a proposal.
        "add_workplace delete_workplace discard_nominee match_nominee rename_workplace "
        "set_union_contact set_willingness submit_meeting_proposal "
        # The method writes an audit entry, and a second entry would say too much.
        "erase_member erase_prospect pseudonymise_member remove_signature "
    ),
}
UNTRACED = {"answer_consultation", "submit_door_proposal"}


def find_guards() -> set[tuple[str, Guards]]:
    """Return the name and guards of each route, other than a GET, for officers and systems."""
    return {
        (name, Guards(entrypoint.route.needs_recent_passkey, entrypoint.route.change_log_retention))
        for service in SERVICES
        for name, method in inspect.getmembers(service_class(service), inspect.isfunction)
        for entrypoint in getattr(method, "nameko_entrypoints", ())
        if isinstance(entrypoint, HttpEntrypoint)
        and entrypoint.route.method != "GET"
        and entrypoint.route.scope not in (None, "me")
    }


def test_only_listed_routes_have_less_than_the_full_guard() -> None:
    listed = {(name, guard) for guard, names in EXCEPTIONS.items() for name in names.split()}
    listed |= {(name, UNGUARDED) for name in UNTRACED}
    assert {(name, guard) for name, guard in find_guards() if guard != STRICTEST} == listed


def test_every_write_in_membership_that_reads_the_tree_locks_it() -> None:
    unlocked = []
    for name, method in inspect.getmembers(service_class("membership"), inspect.isfunction):
        entrypoints = getattr(method, "nameko_entrypoints", ())
        writes = any(
            entrypoint.route.writes
            for entrypoint in entrypoints
            if isinstance(entrypoint, HttpEntrypoint)
        )
        hints = method.__annotations__
        if writes and "session" in hints and hints.get("tree") is Tree:
            unlocked.append(name)
    assert unlocked == [], "Declare `tree: LockedTree`."


@pytest.mark.parametrize("language", ["en", "sv"])
def test_every_recorded_change_has_plain_words(language: str) -> None:
    source = (PROJECT / f"web/texts/export/{language}.js").read_text("utf-8")
    recorded = {name for name, guard in find_guards() if guard != UNGUARDED} | {*get_args(Effect)}
    recorded |= {*get_args(Command)}
    assert recorded - set(re.findall(r'"change\.(\w+)":', source)) == set()
