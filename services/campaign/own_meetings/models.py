from infra.database import Base
from infra.organisation.own_calendars import OwnCalendarKey


class MemberCalendar(OwnCalendarKey, Base):
    __tablename__ = "member_calendar"
