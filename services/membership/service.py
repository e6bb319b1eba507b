"""The membership service owns the register: units, members, prospects, roles and petitions.

Its core event is `MemberJoined`, in `member_details/events.py`. The use case `join`, in
`register/new_memberships.py`, stores the member and publishes the event in one transaction. The
service's README lists all its events.
"""

from services.membership.importing.entrypoints import ImportingEntrypoints
from services.membership.joining.applications.entrypoints import ApplicationEntrypoints
from services.membership.joining.entrypoints import InterestEntrypoints
from services.membership.joining.petitions.entrypoints import PetitionEntrypoints
from services.membership.joining.petitions.signing.entrypoints import SigningEntrypoints
from services.membership.joining.prospects.entrypoints import ProspectEntrypoints
from services.membership.member_details.entrypoints import MemberRecordEntrypoints
from services.membership.organisation.entrypoints import OrganisationEntrypoints
from services.membership.panel.entrypoints import PanelEntrypoints
from services.membership.privacy.entrypoints import PrivacyEntrypoints
from services.membership.register.correspondence.entrypoints import CorrespondenceEntrypoints
from services.membership.register.entrypoints import RegisterEntrypoints
from services.membership.register.fee_system.entrypoints import FeeSystemEntrypoints
from services.membership.register.fees.entrypoints import FeeEntrypoints
from services.membership.register.lapses.entrypoints import LapseEntrypoints
from services.membership.register.leaders.entrypoints import LeaderEntrypoints
from services.membership.register.lists.entrypoints import ListEntrypoints
from services.membership.register.merging.entrypoints import MergingEntrypoints
from services.membership.register.opt_outs.entrypoints import OptOutEntrypoints
from services.membership.register.own_pages.entrypoints import OwnPageEntrypoints
from services.membership.register.segments.entrypoints import SegmentEntrypoints
from services.membership.register.sign_in.entrypoints import SignInEntrypoints
from services.membership.register.unions.entrypoints import UnionContactEntrypoints
from services.membership.roles.entrypoints import RoleEntrypoints
from services.membership.welcome.entrypoints import WelcomeEntrypoints


class MembershipService(
    MemberRecordEntrypoints,
    RoleEntrypoints,
    ProspectEntrypoints,
    InterestEntrypoints,
    ApplicationEntrypoints,
    PetitionEntrypoints,
    SigningEntrypoints,
    PanelEntrypoints,
    WelcomeEntrypoints,
    OrganisationEntrypoints,
    RegisterEntrypoints,
    MergingEntrypoints,
    UnionContactEntrypoints,
    ListEntrypoints,
    FeeEntrypoints,
    FeeSystemEntrypoints,
    LapseEntrypoints,
    SegmentEntrypoints,
    OwnPageEntrypoints,
    LeaderEntrypoints,
    CorrespondenceEntrypoints,
    SignInEntrypoints,
    OptOutEntrypoints,
    ImportingEntrypoints,
    PrivacyEntrypoints,
):
    """Membership keeps the party's register of members, prospects, units and roles.

    Use it to register a new member, record a fee, or keep another system's copy up to date.
    """

    name = "membership"
    core_operation = "join"
