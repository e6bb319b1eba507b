"""The events that the membership service publishes, by the module that declares them.

- `joining/applications/models.py`: ApplicationDeclined, ApplicationSubmitted
- `joining/interest_form.py`: ProspectSignedUp, ProspectSignupWithdrawn, ProspectWithdrawn
- `joining/petitions/models.py`: PetitionOutcomeWritten, SignatureSubmitted, SignaturesCounted
- `joining/prospects/events.py`: ProspectAskVoided, ProspectAsked, ProspectErased, ProspectLinked,
  ProspectRegistered, SubscriptionRequested
- `member_details/contact_flags.py`: OptOutRecorded
- `member_details/events.py`: MemberChanged, MemberConfirmed, MemberErased, MemberJoined,
  MemberLeft, MemberMerged, MemberTransferred, MembershipVoided, MergeVoided
- `organisation/commitments.py`: CommitmentFulfilled, CommitmentReopened
- `organisation/merges.py`: UnitMerged
- `organisation/units.py`: UnitChanged, UnitRegistered
- `panel/events.py`: PanelAnswered, PanelSampleDrawn
- `privacy/audit.py`: ReadingLimitPassed
- `register/addresses.py`: AddressChanged, AddressRequested
- `register/lapses/counts.py`: LapsesCounted
- `register/notices.py`: MembersAlerted
- `register/segments/published_numbers.py`: SegmentCounted
- `roles/events.py`: RoleChanged, RoleEnded, RoleStarted, RoleTermChanged, RoleVoided
- `roles/oversight.py`: ListExported, PaymentDetailsChanged
- `welcome/calls.py`: MemberWelcomed, WelcomeVoided
- `welcome/mentorships.py`: MentorAlerted, MentorshipEnded, MentorshipStarted, MentorshipVoided
"""

from infra.events.event import DomainEvent


class MembershipEvent(DomainEvent, source="membership"):
    """Base class for the membership service's events."""
