from infra.database import Base
from infra.organisation.own_calendars import OwnCalendarKey


class ParticipantCalendar(OwnCalendarKey, Base):
    __tablename__ = "participant_calendar"
