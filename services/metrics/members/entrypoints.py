from infra.service import PersonExports, TokenRevocations
from services.metrics.members.privacy import SECTIONS


class MemberEntrypoints(PersonExports, TokenRevocations):
    export_sections = SECTIONS
    no_erasure_reason = "It has no personal details, and needs the ids to count each person once."
