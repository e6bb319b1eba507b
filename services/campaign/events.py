"""The events that the campaign service publishes, by the module that declares them.

- `activities/events.py`: ActivityAttended, ActivityCancelled, ActivityChanged, ActivityHeld,
  ActivityMoved, ActivityPlanned, ActivityReopened, AttendanceVoided, HostAccepted, HostDeclined,
  LeaderAsked, SeatAssigned, SeatReleased, SignupRecorded
- `annual_plans/conferences.py`: ConferenceAttended
- `areas/events.py`: AreaAssigned, AreaReleased
- `campaigns/topics.py`: TopicAdded
- `consultations/events.py`: BoardAnswerPublished, ConsultationClosed, ConsultationOpened,
  ConsultationWithdrawn
- `conversations/events.py`: ConversationChanged, ConversationLogged, ConversationVoided
- `conversations/yearly_counts.py`: YearCounted
- `door_knocking/events.py`: VisitsLogged, VisitsVoided
- `proposals/events.py`: ProposalAnswered, ProposalAuthorsAlerted, ProposalReceived
"""

from infra.events.event import DomainEvent


class CampaignEvent(DomainEvent, source="campaign"):
    """Base class for the events that the campaign service publishes."""
