from infra.organisation.own_calendars import OwnCalendarKey


class MemberCalendar(OwnCalendarKey):
    __tablename__ = "member_calendar"
