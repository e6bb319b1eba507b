from infra.organisation.own_calendars import OwnCalendarKey


class ParticipantCalendar(OwnCalendarKey):
    __tablename__ = "participant_calendar"
